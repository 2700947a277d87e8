<!-- Signs a user in with a passkey, or with a password and a second factor. It also handles password reset and sign-in delays.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { Refusal, api, got, words, type Me } from '../lib/client.ts';
  import { consumeConfirmationRequest } from '../lib/confirmation.ts';
  import { passkeysUnavailable, usePasskey, type PasskeyResponse } from '../lib/passkeys.ts';
  import { visible } from '../lib/text.js';
  import Field from '../parts/Field.svelte';
  import Mark from '../parts/Mark.svelte';
  import Providers from '../parts/Providers.svelte';
  import Say from '../parts/Say.svelte';
  import SignupOffer from '../parts/organizations/SignupOffer.svelte';
  import { t } from '../texts/index.ts';

  interface Props {
    organizationId: string;
    /** The user whose session ended while the page was open. */
    known?: Me | null;
    /** The secret from the e-mail link that led here. The e-mail's codes work without signing in. */
    mailed?: string;
    /** The e-mail address to start with, and the name of the organization, when a user switches. */
    email?: string;
    organizationName?: string;
    onenter: (me: Me) => void;
  }
  let { organizationId, known = null, mailed = '', email = '', organizationName = '', onenter }: Props = $props();
  let step = $state<'password' | 'code' | 'forgotten' | 'mailed' | 'wait'>('password');
  let typedAddress = $state(untrack(() => email));
  let password = $state('');
  let code = $state('');
  let chosen = $state('');
  let organizations = $state<Refusal['organizations']>([]);
  let trouble = $state('');
  let busy = $state(false);
  /** The second factors that the account has. They are known once the password was accepted. */
  let factors = $state.raw({ app: true, passkey: false });
  const confirming = consumeConfirmationRequest();
  const address = $derived(known?.email ?? typedAddress);

  async function attempt(what: () => Promise<void>) {
    if (busy) return;
    busy = true;
    trouble = '';
    try {
      await what();
    } catch (cause) {
      judge(cause);
    }
    busy = false;
  }

  function judge(cause: unknown) {
    const code_ = cause instanceof Refusal ? cause.code : '';
    if (cause instanceof Refusal && ['session.code_missing', 'session.passkey_missing'].includes(code_)) {
      factors = { app: code_ === 'session.code_missing', passkey: cause.passkey !== undefined };
      step = 'code';
    } else if (code_ === 'session.store') step = 'wait';
    else trouble = words(cause);
    if (cause instanceof Refusal) organizations = cause.organizations;
    if (code_ === 'session.code_wrong') code = '';
  }

  function signIn(second: { code?: string; passkey?: PasskeyResponse }) {
    const which = chosen || known?.organizationId || organizationId;
    return got(api.POST('/Api/v1/Sessions', { body: { address, password, ...second, ...(which && { organizationId: which }) } }));
  }

  const enter = (event: SubmitEvent) => {
    event.preventDefault();
    void attempt(async () => onenter(await signIn(code ? { code } : {})));
  };

  /** Sends the password again first, because each try needs a new challenge. */
  const enterWithPasskeyAsSecondFactor = () =>
    attempt(async () => {
      const me = await signIn({}).catch(async (cause: unknown) => {
        if (!(cause instanceof Refusal) || !cause.passkey) throw cause;
        return signIn({ passkey: await usePasskey(cause.passkey) });
      });
      onenter(me);
    });

  const enterWithPasskey = () =>
    attempt(async () => {
      const reason = passkeysUnavailable();
      if (reason) throw new Error(reason);
      const passkey = await usePasskey(await got(api.POST('/Api/v1/Sessions/Challenge', { body: {} })));
      onenter(await got(api.POST('/Api/v1/Sessions/Passkey', { body: { passkey } })));
    });

  const reset = (event: SubmitEvent) => {
    event.preventDefault();
    void attempt(async () => {
      await got(api.POST('/Api/v1/Accounts/Reset', { body: { address } }));
      step = 'mailed';
    });
  };

  function again() {
    step = 'password';
    password = code = trouble = '';
  }
</script>

<svelte:head><title>{t.title(t.signIn.title)}</title></svelte:head>

<div class="gate">
  <main>
    <Mark organization={known?.organizationName ?? organizationName} />
    <section class="card">
      {#if step === 'password'}
        {#if known}
          <div class="head">
            <h1>{confirming ? t.passkeys.confirmTitle : t.signIn.againTitle}</h1>
            <p class="soft">{confirming ? t.passkeys.confirmText : t.signIn.again}</p>
          </div>
        {:else}
          <h1>{t.signIn.title}</h1>
        {/if}
        <Providers then={location.pathname} apart={known !== null} />
        <form onsubmit={enter}>
          {#if known}
            <input type="email" autocomplete="username" value={address} hidden />
          {:else}
            <Field label={t.signIn.address} type="email" autocomplete="username" required bind:value={typedAddress} />
          {/if}
          <Field label={known ? t.signIn.passwordFor(visible(known.name ?? known.slug)) : t.signIn.password} type="password" autocomplete="current-password" required bind:value={password} />
          {#if organizations.length > 0}
            <fieldset class="field">
              <legend>{t.signIn.where}</legend>
              {#each organizations as o (o.organizationId)}
                <label class="choice"><input type="radio" name="organization" value={o.organizationId} required bind:group={chosen} /> <bdi>{o.organizationName ?? o.organizationId}</bdi></label>
              {/each}
            </fieldset>
          {:else if trouble}
            <p class="problem" role="alert">{trouble}</p>
          {/if}
          <button class="primary" aria-disabled={busy}>{t.signIn.title}</button>
        </form>
        <button aria-disabled={busy} onclick={enterWithPasskey}>{t.passkeys.use}</button>
        {#if known}
          <p class="small"><button class="quiet" onclick={() => location.reload()}><Say text={t.signIn.notMe} name={known.name ?? known.slug} /></button></p>
        {:else}
          <p class="small"><button class="quiet" onclick={() => ((step = 'forgotten'), (trouble = ''))}>{t.signIn.forgotten}</button></p>
          <SignupOffer />
        {/if}
        {#if mailed}
          <div class="notice">
            <h2>{t.signIn.byMailTitle}</h2>
            <p class="small">{t.signIn.byMail} <a href="/decide#{mailed}">{t.signIn.byMailLink}</a></p>
          </div>
        {/if}
      {:else if step === 'code'}
        <div class="head">
          <h1>{t.signIn.codeTitle}</h1>
          <p class="soft">{factors.app ? t.signIn.codeText : t.passkeys.secondText}</p>
        </div>
        {#if factors.app}
          <form onsubmit={enter}>
            <Field label={t.signIn.code} hint={t.signIn.codeHint} class="mono" autocomplete="one-time-code" autocapitalize="characters" spellcheck="false" required bind:value={code} />
            <button class="primary" aria-disabled={busy}>{t.signIn.goOn}</button>
          </form>
        {/if}
        {#if factors.passkey}<button class={[!factors.app && 'primary']} aria-disabled={busy} onclick={enterWithPasskeyAsSecondFactor}>{t.passkeys.use}</button>{/if}
        {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
        {#if !factors.app}<p class="small soft">{t.passkeys.lost}</p>{/if}
        <p class="small"><button class="quiet" onclick={again}>{t.signIn.switchAccount}</button></p>
      {:else if step === 'forgotten'}
        <div class="head">
          <h1>{t.signIn.newTitle}</h1>
          <p class="soft">{t.signIn.newText}</p>
        </div>
        <form onsubmit={reset}>
          <Field label={t.signIn.address} type="email" autocomplete="username" required bind:value={typedAddress} />
          {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
          <button class="primary" aria-disabled={busy}>{t.signIn.sendLink}</button>
        </form>
        <p class="small"><button class="quiet" onclick={again}>{t.signIn.back}</button></p>
      {:else if step === 'mailed'}
        <div class="head" role="status">
          <h1>{t.signIn.mailedTitle}</h1>
          <p><Say text={t.signIn.mailed} {address} /></p>
          <p class="small soft">{t.signIn.notComing}</p>
        </div>
        <button onclick={again}>{t.signIn.back}</button>
      {:else}
        <div class="head" role="alert">
          <h1>{t.signIn.waitTitle}</h1>
          <p>{t.signIn.wait}</p>
        </div>
        <button class="primary" onclick={() => (step = 'password')}>{t.states.again}</button>
        <div class="notice">
          <h2>{t.signIn.urgentTitle}</h2>
          <p class="small">{t.signIn.urgent}</p>
        </div>
      {/if}
    </section>
  </main>
</div>
