<!-- Applies or lifts a freeze after confirmation. It shows who applied it, why, and the result.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { tick } from 'svelte';
  import { Refusal, api, got, type Me } from '../../lib/client.ts';
  import { isUnclear } from '../../lib/decide.ts';
  import { Attempt } from '../../lib/form.svelte.ts';
  import { letsGoOn, stops } from '../../lib/may.ts';
  import type { Subject, ThawRequirement } from '../../lib/stops.ts';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import TooFewAdministrators from '../certificates/TooFewAdministrators.svelte';
  import Requirement from './Requirement.svelte';

  let { me, subject, requirement, onchange }: { me: Me; subject: Subject; requirement: ThawRequirement | null; onchange: () => Promise<void> } = $props();
  const words = t.stop;
  const path = $derived({ organizationId: me.organizationId });
  const { kind, target, name, frozen, freeze } = $derived(subject);
  const saving = new Attempt(['reason']);
  let reason = $state('');
  let said = $state('');
  let box = $state<HTMLDialogElement>();
  let heading = $state<HTMLElement>();
  let field = $state<HTMLTextAreaElement>();

  async function ask() {
    saving.clear();
    reason = said = '';
    box?.showModal();
    await tick();
    field?.focus();
  }
  const call = () => {
    const why = reason.trim();
    return frozen && freeze
      ? got(api.POST('/Api/v1/{organizationId}/Freezes/{freezeId}/Thaw', { params: { path: { ...path, freezeId: freeze.id } }, body: why ? { reason: why } : {} }))
      : got(api.POST('/Api/v1/{organizationId}/Freezes', { params: { path }, body: { kind, reason: why, ...(target && { target }) } }));
  };
  async function send(event: SubmitEvent) {
    event.preventDefault();
    const goesOn = frozen !== null;
    const done = await saving.make(() =>
      call().catch((cause: unknown) => {
        // It is not yet known whether the change took effect.
        throw isUnclear(cause) ? new Refusal(503, '', goesOn ? words.goOnUnsure : words.unsure) : cause;
      }),
    );
    if (!done) return;
    said = goesOn ? words.goOnDone : words.done;
    await onchange();
    box?.close();
    heading?.focus();
  }
</script>

<aside class="aside" aria-labelledby="decision">
  <section class="card stay">
    {#if said}<p class="notice good small" role="status">{said}</p>{/if}
    <h2 id="decision" tabindex="-1" bind:this={heading}>{frozen ? words.goOnTitle : words.decision}</h2>
    {#if subject.wider}
      <div class="notice wait small">
        <p><Say text={words.wider} name={subject.wider.by} reason={subject.wider.reason} /> {#if subject.wider.page}<a href={subject.wider.page}>{words.widerSee}</a>{/if}</p>
      </div>
    {/if}
    {#if !frozen}
      <p class="small">{stops(me) ? words.alone : words.notYours}</p>
      {#if stops(me) && requirement}<Requirement {requirement} />{/if}
      {#if stops(me)}<div class="actions"><button class="deny" onclick={ask}>{kind === 'organization' ? words.askAll : words.ask}</button></div>{/if}
    {:else if !letsGoOn(me) || !freeze}
      <p class="small">{words.goOnNotYours}</p>
    {:else if freeze.signaturesToThaw > 0}
      <p class="small">{words.signatures(freeze.signaturesToThaw)}</p>
      {#if requirement && requirement.enrolled < freeze.signaturesToThaw}<TooFewAdministrators enrolled={requirement.enrolled} consequence={t.protection.enrollToUnfreeze} />{/if}
    {:else}
      <p class="small">{words.goOnText}</p>
      <div class="actions"><button onclick={ask}>{words.goOn}</button></div>
    {/if}
  </section>

  <dialog class={['confirm', frozen ? 'plain' : 'against']} bind:this={box} aria-labelledby="stop-title">
    <form onsubmit={send}>
      <h2 id="stop-title"><Say text={(frozen ? words.goOnQuestion : words.question)[kind]} {name} /></h2>
      <p>{#if frozen}{words.goOnText}{:else}{letsGoOn(me) ? words.text : words.textNoUndo}{/if}</p>
      {#if !frozen && requirement}<Requirement {requirement} />{/if}
      <div class="field">
        <label for="why">{frozen ? words.goOnReason : words.reason}</label>
        <textarea id="why" rows="2" maxlength="200" required={!frozen} readonly={saving.busy} aria-invalid={saving.wrong['reason'] ? true : undefined} aria-describedby="why-hint" bind:this={field} bind:value={reason}></textarea>
        <p class={saving.wrong['reason'] ? 'problem small' : 'hint'} id="why-hint">{saving.wrong['reason'] ? words.reasonLong : frozen ? words.goOnReasonHint : words.reasonHint}</p>
      </div>
      <div role="status">{#if saving.busy && !frozen}<p><Icon name="busy" turning /> {words.doing}</p>{/if}</div>
      {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
      <div class="actions">
        <button class={frozen ? 'primary' : 'deny'} aria-disabled={saving.busy}>{(frozen ? words.goOnDo : words.do)[kind]}</button>
        <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
      </div>
    </form>
  </dialog>
</aside>
