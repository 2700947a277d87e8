<!-- The decision page: shows what would be signed, then takes a code and asks for confirmation.
     SPDX-License-Identifier: Apache-2.0 -->
<script>
  import { onMount } from 'svelte';
  import { preview } from './lib/api.js';
  import { deadline, left, longZone } from './lib/format.ts';
  import { closed, refused } from './lib/outcome.js';
  import { visible } from './lib/text.js';
  import { DECISION } from './lib/token.js';
  import Changes from './parts/Changes.svelte';
  import Certificate from './parts/Certificate.svelte';
  import Contents from './parts/Contents.svelte';
  import Warnings from './parts/Warnings.svelte';
  import DecisionForm from './parts/DecisionForm.svelte';
  import Decisions from './parts/Decisions.svelte';
  import Facts from './parts/Facts.svelte';
  import First from './parts/First.svelte';
  import Loading from './parts/Loading.svelte';
  import Mark from './parts/Mark.svelte';
  import Notice from './parts/Notice.svelte';
  import PasskeyNotice from './parts/PasskeyNotice.svelte';
  import Say from './parts/Say.svelte';
  import SignedInOnly from './parts/SignedInOnly.svelte';
  import Stated from './parts/Stated.svelte';
  import { fill, t } from './texts/index.ts';
  import { userLabel } from './lib/user.ts';

  let { token } = $props();
  let shown = $state(null);
  let outcome = $state(null);
  let loading = $state(true);
  /** The decision that the approver made on this page, which the preview does not include. */
  let own = $state(null);

  const fileName = $derived(visible(shown?.artifact?.fileName || t.mailed.thisRequest));
  const opening = $derived(shown && (shown.invitation ?? 'open') !== 'open' ? closed(shown.invitation) : null);

  onMount(load);

  /** The fragment of the address belongs to the token: the place is found without it. */
  function skip(event) {
    event.preventDefault();
    const place = document.getElementById(DECISION);
    place.scrollIntoView();
    place.focus({ preventScroll: true });
  }

  /** Of an archive: what the page does not name at once. */
  async function someFiles(wish) {
    const answer = await preview(token, wish);
    if (answer.status !== 200) throw new Error(refused(answer, 'preview').title);
    return answer.body;
  }

  async function load() {
    outcome = null;
    if (token === '') {
      loading = false;
      outcome = refused({ status: 404, body: {} }, 'preview');
      return;
    }
    loading = true;
    const answer = await preview(token);
    loading = false;
    if (answer.status === 200) shown = answer.body;
    else outcome = refused(answer, 'preview');
  }
</script>

<svelte:head>
  <title>{t.title(shown ? fill(t.mailed.title, { file: fileName }) : t.mailed.request)}</title>
</svelte:head>

{#if shown && !opening}<a class="skip" href="#{DECISION}" onclick={skip}>{t.frame.skipToDecision}</a>{/if}
<div class="page">
  <header><Mark organization={shown?.organization?.name ?? ''} /></header>

  <main class="page-main" aria-busy={loading}>
    {#if loading}
      <Loading text={t.request.loading} />
    {:else if !shown}
      <h1 class="visually-hidden">{t.mailed.request}</h1>
      <Notice {outcome} onretry={load} />
    {:else}
      <div class="lead">
        {#if shown.approver?.name}<p class="soft"><Say text={t.mailed.approver} name={shown.approver.name} /></p>{/if}
        <h1><Say text={t.mailed.title} file={fileName} /></h1>
        {#if !opening && !own && shown.expiresAt}
          <p class="soft">
            <Say text={t.mailed.until} time={deadline(shown.expiresAt)} left={left(shown.expiresAt).words} />
          </p>
        {/if}
      </div>
      {#if opening}<Notice outcome={opening} />{/if}
      <Warnings source={shown} />
      {#if shown.lastSigned}
        <Changes now={{ items: shown.items, inside: shown.inside, size: shown.artifact?.size, origin: shown.origin, sender: userLabel(shown.requester), certificate: shown.certificate?.name ?? '', last: shown.lastSigned }} />
      {:else if shown.items?.length > 0}
        <First />
      {/if}
      <Facts {shown} />
      <Contents contents={{ ...shown, items: shown.items ?? [] }} more={someFiles} />
      <Certificate certificate={shown.certificate} />
      <Stated request={{ origin: shown.origin, parameters: shown.parameters }} />
      <Decisions decisions={[...(shown.decisions ?? []), ...(own ? [own] : [])]} quorum={shown.signingPolicy?.quorum ?? 1} />
      {#if !opening && !own && shown.passkeyStatus}<PasskeyNotice status={shown.passkeyStatus} />{/if}
      {#if !opening && shown.signingPolicy?.assurance === 'session+email-token'}
        <SignedInOnly {token} page={shown.webLink} />
      {:else if !opening}
        <DecisionForm {token} {shown} ondecided={(decision) => (own = { ...shown.approver, ...decision })} />
      {/if}
      <footer>
        <Say text={t.mailed.foot} request={{ code: visible(shown.signingRequestId) }} zone={longZone()} />
      </footer>
    {/if}
  </main>
</div>
