<!-- Adds an authenticator app with its recovery codes, or removes it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { encode } from 'uqr';
  import { api, got, signedInAs, words, type Me } from '../../lib/client.ts';
  import { confirmWithPasskey } from '../../lib/confirmation.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';

  let { me = $bindable() }: { me: Me } = $props();
  let secret = $state.raw<{ secret: string; uri: string } | null>(null);
  let codes = $state.raw<string[]>([]);
  let code = $state('');
  let trouble = $state('');
  let removing = $state(false);

  // An older gateway reports only secondFactor.
  const hasApp = $derived(me.account?.authenticator ?? me.account?.secondFactor ?? false);
  const picture = $derived(secret ? encode(secret.uri, { border: 2 }) : null);
  /** Draws each dark module of the QR code as a square in one SVG path. */
  const dark = $derived(picture?.data.flatMap((row, y) => row.flatMap((on, x) => (on ? [`M${x} ${y}h1v1h-1z`] : []))).join('') ?? '');

  async function attempt(what: () => Promise<void>) {
    trouble = '';
    try {
      await what();
      code = '';
    } catch (cause) {
      trouble = words(cause);
    }
  }

  const begin = () => attempt(async () => void (secret = await got(api.POST('/Api/v1/Me/SecondFactor', { body: {} }))));
  const confirm = (event: SubmitEvent) => {
    event.preventDefault();
    void attempt(async () => {
      const added = await got(api.PUT('/Api/v1/Me/SecondFactor', { body: { code } }));
      signedInAs(added.me); // the gateway has replaced the session
      me = added.me;
      codes = added.recoveryCodes;
      secret = null;
    });
  };
  const remove = (byPasskey: boolean) =>
    attempt(async () => {
      await got(api.POST('/Api/v1/Me/SecondFactor/Remove', { body: byPasskey ? { passkey: await confirmWithPasskey() } : { code } }));
      if (me.account) me = { ...me, account: { ...me.account, authenticator: false, secondFactor: Boolean(me.account.passkeys) } };
      removing = false;
      codes = [];
    });
</script>

<div class="split" id="authenticator">
  <h3><Icon name="phone" /> {t.profile.authenticator}</h3>
  {#if hasApp && !removing}<button class="quiet" onclick={() => (removing = true)}>{t.profile.authenticatorRemove}<span class="visually-hidden">{t.profile.authenticatorRemoveWhat}</span></button>{/if}
</div>
{#if codes.length > 0}
  <div class="notice good" role="status">
    <h4>{t.profile.authenticatorWorks}</h4>
    <p class="small">{t.profile.authenticatorCodes}</p>
    <p class="code">{codes.join('\n')}</p>
  </div>
{/if}
{#if secret && picture}
  <p><Say text={t.profile.scan} open={{ href: secret.uri, text: t.profile.openHere }} /></p>
  <svg class="qr" viewBox="0 0 {picture.size} {picture.size}" role="img" aria-label={t.profile.scanLabel}><path d={dark} /></svg>
  <p class="small">{t.profile.withoutCamera} <span class="mono">{secret.secret.match(/.{1,4}/g)?.join(' ')}</span></p>
  <form onsubmit={confirm}>
    <Field label={t.profile.scanCode} class="mono" inputmode="numeric" autocomplete="one-time-code" required bind:value={code} />
    <div class="actions"><button class="primary">{t.profile.turnOn}</button></div>
  </form>
{:else if removing}
  <form onsubmit={(event) => (event.preventDefault(), remove(false))}>
    <Field label={t.profile.authenticatorRemoveCode} class="mono" autocomplete="one-time-code" required bind:value={code} />
    <div class="actions"><button class="deny">{t.profile.authenticatorRemoveDo}</button> {#if me.account?.passkeys}<button type="button" onclick={() => remove(true)}>{t.passkeys.confirm}</button>{/if} <button type="button" onclick={() => (removing = false)}>{t.states.cancel}</button></div>
  </form>
{:else if me.account && hasApp}
  <p class="small soft">{t.profile.authenticatorOn(me.account.recoveryCodesLeft)}</p>
{:else if me.account}
  <p class="small soft">{t.profile.authenticatorOff}</p>
  <div class="actions"><button onclick={begin}>{t.profile.authenticatorAdd}</button></div>
{/if}
{#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
