<!-- Lists, registers and deletes the user's passkeys.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import { Refusal, api, got, sentence, signedInAs, words, type Me, type Schemas } from '../../lib/client.ts';
  import { confirmBySigningIn } from '../../lib/confirmation.ts';
  import { atTime } from '../../lib/format.ts';
  import { manual } from '../../lib/manual.ts';
  import { createPasskey, passkeysUnavailable } from '../../lib/passkeys.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import '../../passkeys.css';

  type Passkey = Schemas['Passkey'];
  let { me = $bindable() }: { me: Me } = $props();
  const id = $props.id();
  const text = t.passkeys;
  let list = $state.raw<Schemas['PasskeyList'] | null>(null);
  let adding = $state(false);
  let name = $state('');
  let selected = $state.raw<Passkey | null>(null);
  let dialog = $state<HTMLDialogElement>();
  let form = $state<HTMLFormElement>();
  let error = $state('');
  let needsSignIn = $state(false);
  let status = $state('');
  let busy = $state(false);

  const unavailable = $derived.by(() => {
    if (list?.unavailable) return sentence(list.unavailable);
    const elsewhere = list?.origin && list.origin !== location.origin ? text.elsewhere(list.origin) : '';
    return [passkeysUnavailable(), elsewhere].filter(Boolean).join(' ');
  });

  /** Runs a change, if any, and reloads the list. */
  async function attempt(change?: () => Promise<void>) {
    if (busy) return;
    busy = true;
    error = status = '';
    needsSignIn = false;
    try {
      await change?.();
      list = await got(api.GET('/Api/v1/Me/Passkeys'));
    } catch (cause) {
      error = words(cause);
      needsSignIn = cause instanceof Refusal && cause.code === 'session.confirm';
    }
    busy = false;
  }
  onMount(() => attempt());

  async function openForm() {
    adding = true;
    status = '';
    await tick();
    form?.querySelector('input')?.focus();
  }

  function add(event: SubmitEvent) {
    event.preventDefault();
    void attempt(async () => {
      const prompt = await got(api.POST('/Api/v1/Me/Passkeys/Challenge', { body: {} }));
      // One address can have an account in each organization, so the label names both.
      const passkey = await createPasskey(prompt, { id: me.userId, name: `${me.email ?? me.slug} (${me.organizationName ?? t.product})`, displayName: me.name ?? me.slug });
      const added = await got(api.POST('/Api/v1/Me/Passkeys', { body: { name, passkey } }));
      signedInAs(added.me); // the gateway has replaced the session
      me = added.me;
      adding = false;
      name = '';
      status = text.added;
    });
  }

  function askToDelete(passkey: Passkey) {
    selected = passkey;
    dialog?.showModal();
  }

  function remove(event: SubmitEvent) {
    event.preventDefault();
    dialog?.close();
    void attempt(async () => {
      me = await got(api.DELETE('/Api/v1/Me/Passkeys/{passkeyId}', { params: { path: { passkeyId: selected?.passkeyId ?? '' } } }));
      status = text.deleted;
    });
  }

  function signInAgain() {
    error = '';
    needsSignIn = false;
    confirmBySigningIn();
  }
</script>

<div class="split" id="passkeys"><h3><Icon name="device" /> {text.title}</h3></div>
<p class="small soft">{text.intro} <a href={manual('how-to/admin/passkeys')}>{text.manual}</a></p>
{#if list?.passkeys.length}
  <ul class="rows passkey-block" aria-label={text.title}>
    {#each list.passkeys as passkey (passkey.passkeyId)}
      <li>
        <div class="split">
          <b class="name"><bdi>{visible(passkey.name)}</bdi> {#if passkey.origin !== list.origin}<span class="tag plain" title={passkey.origin}>{text.otherSite}</span>{/if}</b>
          <button class="quiet" onclick={() => askToDelete(passkey)}>{text.delete}<span class="visually-hidden">{` ${visible(passkey.name)}`}</span></button>
        </div>
        <p class="small soft">{text.addedAt(atTime(passkey.createdAt))}<br />{text.fingerprint} <code>{passkey.fingerprint}</code></p>
      </li>
    {/each}
  </ul>
{/if}
{#if status}<p class="small" role="status">{status}</p>{/if}
{#if error}<p class="problem" role="alert">{error}</p>{/if}
{#if needsSignIn}
  <div class="actions"><button class="primary" onclick={signInAgain}>{text.confirmDo}</button></div>
{:else if list && unavailable}
  <p class="notice wait small">{unavailable}</p>
{:else if adding}
  <form class="passkey-block" onsubmit={add} bind:this={form}>
    <Field label={text.name} hint={text.nameHint} autocomplete="off" required maxlength={100} bind:value={name} />
    <div class="actions"><button class="primary" aria-disabled={busy}>{text.create}</button> <button type="button" onclick={() => (adding = false)}>{t.states.cancel}</button></div>
  </form>
{:else if list}
  <div class="actions"><button class={[!me.account?.secondFactor && 'primary']} onclick={openForm}>{text.add}</button></div>
{/if}

<dialog class="confirm against" bind:this={dialog} aria-labelledby="{id}-title">
  <form onsubmit={remove}>
    <h2 id="{id}-title"><Say text={text.deleteQuestion} name={visible(selected?.name)} /></h2>
    <p>{text.deleteText}</p>
    <div class="actions"><button class="deny">{text.deleteDo}</button> <button type="button" onclick={() => dialog?.close()}>{t.states.cancel}</button></div>
  </form>
</dialog>
