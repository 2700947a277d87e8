<!-- Handles an invitation or password reset link: the user sets a password and is signed in.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Refusal, api, got, words } from '../lib/client.ts';
  import { deadline } from '../lib/format.ts';
  import { announceSwitch } from '../lib/memberships.ts';
  import Field from '../parts/Field.svelte';
  import Mark from '../parts/Mark.svelte';
  import Providers from '../parts/Providers.svelte';
  import Say from '../parts/Say.svelte';
  import type { GateProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { place }: GateProps = $props();
  const token = $derived(place.secret);
  const look = async () => got(api.POST('/Api/v1/Accounts/Link', { body: { token } }));
  let link = $state.raw<Awaited<ReturnType<typeof look>> | null>(null);
  let password = $state('');
  let wrong = $state<string | undefined>(undefined);
  let trouble = $state('');
  let dead = $state(false);
  let busy = $state(false);

  onMount(read);

  async function read() {
    trouble = '';
    try {
      link = await look();
    } catch (cause) {
      fail(cause);
    }
  }

  function fail(cause: unknown) {
    dead = cause instanceof Refusal && [400, 403].includes(cause.status) && !cause.fields['password'];
    wrong = cause instanceof Refusal ? cause.fields['password']?.[0] : undefined;
    if (!wrong) trouble = words(cause);
  }

  async function choose(event: SubmitEvent) {
    event.preventDefault();
    if (busy || !link) return;
    busy = true;
    trouble = '';
    try {
      await got(api.POST('/Api/v1/Accounts/Link', { body: { token, password } }));
      history.replaceState(null, '', '/');
      // With an authenticator, or when sign-in is delayed, the next page prompts the user instead.
      if (!link.secondFactor && link.address) await got(api.POST('/Api/v1/Sessions', { body: { address: link.address, password, ...(link.organizationId && { organizationId: link.organizationId }) } })).then(announceSwitch, () => {});
      location.assign(link.invitation && !link.secondFactor ? '/profile' : '/');
    } catch (cause) {
      fail(cause);
    }
    busy = false;
  }
</script>

<svelte:head><title>{t.title(t.link.title)}</title></svelte:head>
<!-- Opening another e-mail's link in this tab changes only the fragment. -->
<svelte:window onhashchange={() => location.reload()} />

<div class="gate">
  <main>
    <Mark />
    <section class="card">
      {#if dead}
        <div class="head" role="alert">
          <h1>{t.link.deadTitle}</h1>
          <p>{t.link.dead}</p>
        </div>
        <a class="button" href="/">{t.link.deadNext}</a>
      {:else if link}
        <div class="head">
          <h1>{#if !link.invitation}{t.link.reset}{:else if link.name}<Say text={t.link.welcomeTo} name={link.name} />{:else}{t.link.welcome}{/if}</h1>
          <p class="soft"><Say text={t.link.choose} address={{ strong: link.address ?? t.link.yourAccount }} /></p>
        </div>
        {#if link.invitation}<Providers then="/" link={token} />{/if}
        <form onsubmit={choose}>
          <input type="email" autocomplete="username" value={link.address} hidden />
          <Field label={t.link.password} hint={t.link.hint} type="password" autocomplete="new-password" required {wrong} bind:value={password} />
          {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
          <button class="primary" aria-disabled={busy}>{t.link.save}</button>
        </form>
        <p class="small soft"><Say text={t.link.until} time={deadline(link.expiresAt)} /></p>
      {:else if trouble}
        <h1 class="visually-hidden">{t.link.title}</h1>
        <p class="problem" role="alert">{trouble}</p>
        <button class="primary" onclick={read}>{t.states.again}</button>
      {:else}
        <h1 class="visually-hidden">{t.link.title}</h1>
        <p role="status">{t.states.moment}</p>
      {/if}
    </section>
  </main>
</div>
