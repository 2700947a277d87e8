<!-- Creates and revokes the user's own API tokens. A secret is shown only once.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Refusal, api, got, words, type Me, type Token } from '../../lib/client.ts';
  import { atTime, date } from '../../lib/format.ts';
  import { stops } from '../../lib/may.ts';
  import { loadStops, stopOf, stopPage, type Freeze } from '../../lib/stops.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import Stopped from '../Stopped.svelte';

  let { me }: { me: Me } = $props();
  const path = $derived({ organizationId: me.organizationId });
  /** The user's API tokens, or null until they have loaded. */
  let own = $state.raw<Token[] | null>(null);
  const isActive = (one: Token) => !one.revoked && !(one.expiresAt && new Date(one.expiresAt) < new Date());
  const tokens = $derived(own?.filter(isActive) ?? []);
  const inactive = $derived(own?.filter((one) => !isActive(one)) ?? []);
  let stopped = $state.raw<Freeze[]>([]);
  let making = $state(false);
  let name = $state('');
  let until = $state('');
  let wrong = $state<string | undefined>(undefined);
  let secret = $state('');
  let copied = $state(false);
  let trouble = $state('');
  let ending = $state.raw<Token | null>(null);
  let box = $state<HTMLDialogElement>();

  async function load() {
    const all = (await got(api.GET('/Api/v1/{organizationId}/Tokens', { params: { path } }))).tokens;
    own = all.filter((one) => one.userId === me.userId);
  }
  async function attempt(what: () => Promise<void>) {
    trouble = '';
    wrong = undefined;
    await what().catch((cause: unknown) => {
      wrong = cause instanceof Refusal ? cause.fields['name']?.[0] : undefined;
      if (!wrong) trouble = words(cause);
    });
  }
  onMount(async () => {
    await attempt(load);
    stopped = await loadStops(me).catch(() => []); // on failure, only the freeze notice is missing
  });

  const make = (event: SubmitEvent) => {
    event.preventDefault();
    void attempt(async () => {
      const body = { name: name.trim(), ...(until && { expiresAt: new Date(`${until}T24:00`).toISOString().replace(/\.\d+/, '') }) };
      secret = (await got(api.POST('/Api/v1/{organizationId}/Tokens', { params: { path }, body }))).token;
      copied = making = false;
      name = until = '';
      await load();
    });
  };
  async function copy() {
    await navigator.clipboard.writeText(secret);
    copied = true;
  }
  function ask(one: Token) {
    ending = one;
    box?.showModal();
  }
  const end = (event: SubmitEvent) => {
    event.preventDefault();
    void attempt(async () => {
      if (ending) await got(api.DELETE('/Api/v1/{organizationId}/Tokens/{tokenId}', { params: { path: { ...path, tokenId: ending.tokenId } } }));
      box?.close();
      await load();
    });
  };
</script>

<section class="card" aria-labelledby="tokens">
  <div class="split">
    <div class="head">
      <h2 id="tokens">{t.profile.tokens}</h2>
      <p class="small soft">{t.profile.tokensText}</p>
    </div>
    {#if !making}<button onclick={() => ((making = true), (secret = ''))}><Icon name="plus" /> {t.profile.newToken}</button>{/if}
  </div>
  {#if making}
    <form onsubmit={make}>
      <div class="pair">
        <Field label={t.profile.tokenName} hint={t.profile.tokenNameHint} autocapitalize="none" autocomplete="off" spellcheck="false" required {wrong} bind:value={name} />
        <Field label={t.profile.tokenUntil} type="date" bind:value={until} />
      </div>
      <div class="actions"><button class="primary">{t.profile.tokenMake}</button> <button type="button" onclick={() => (making = false)}>{t.states.cancel}</button></div>
    </form>
  {/if}
  {#if secret}
    <div class="notice good" role="status">
      <h3>{t.profile.tokenMade}</h3>
      <div class="secret">
        <code class="code" translate="no">{secret}</code>
        <button onclick={copy}><Icon name="copy" /> {copied ? t.profile.copied : t.profile.copy}</button>
      </div>
    </div>
  {/if}
  {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
  <ul class="rows">
    {#each tokens as one (one.tokenId)}
      {@const target = `${me.slug}/${one.name}`}
      {@const stop = stopOf(stopped, 'token', target)}
      <li>
        <div class="split">
          <h3><bdi>{visible(one.name)}</bdi></h3>
          <div class="actions">
            {#if stops(me) && !stop}<a class="button quiet" href={stopPage('token', target)}>{t.stop.ask}<span class="visually-hidden">{t.stop.askWhat(visible(one.name))}</span></a>{/if}
            <button class="quiet" onclick={() => ask(one)}>{t.profile.tokenEnd}<span class="visually-hidden">{t.profile.tokenEndWhat(visible(one.name))}</span></button>
          </div>
        </div>
        {#if stop}<Stopped {me} frozen={stop} page={stopPage('token', target)} what={one.name} />{/if}
        <p class="small soft">{one.expiresAt ? t.profile.tokenFor(date(one.expiresAt)) : t.profile.tokenForever} {one.lastUsedAt ? t.profile.tokenUsed(atTime(one.lastUsedAt)) : t.profile.tokenUnused}</p>
      </li>
    {:else}
      {#if own}<li class="small soft">{t.profile.noTokens}</li>{:else if !trouble}<li class="small soft" aria-busy="true">{t.states.moment}</li>{/if}
    {/each}
  </ul>
  {#if inactive.length > 0}
    <details>
      <summary>{t.profile.inactiveTokens}</summary>
      <ul class="rows">
        {#each inactive as one (one.tokenId)}
          <li><div class="split"><bdi class="name">{visible(one.name)}</bdi> <span class="tag plain">{one.revoked ? t.activity.tokens.revoked : t.activity.tokens.expired}</span></div></li>
        {/each}
      </ul>
    </details>
  {/if}
</section>

<dialog class="confirm against" bind:this={box} aria-labelledby="end-token">
  <form onsubmit={end}>
    <h2 id="end-token"><Say text={t.profile.tokenEndQuestion} name={ending?.name ?? ''} /></h2>
    <p>{t.profile.tokenEndText}</p>
    <div class="actions">
      <button class="deny">{t.profile.tokenEndDo}</button>
      <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
    </div>
  </form>
</dialog>
