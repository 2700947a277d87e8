<!-- Sends a decision, and confirms it first unless it is a plain approval. The dialog names each file and states what cannot be undone.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, tick } from 'svelte';
  import { Refusal, words, type Me } from '../lib/client.ts';
  import { decide, isRepeat, isUnclear, type Code, type Decidable, type Intent } from '../lib/decide.ts';
  import { size } from '../lib/format.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { missing } from '../lib/standing.ts';
  import { visible } from '../lib/text.js';
  import { fill, t } from '../texts/index.ts';
  import Say from './Say.svelte';

  interface Props {
    me: Me;
    /** The name under which the file is signed, if there is only one file. */
    signer?: string;
    version?: string;
    /** Called with a sentence that describes the decision. */
    ondone: (said: string) => void;
  }
  let { me, signer = '', version = '', ondone }: Props = $props();
  const id = $props.id();
  let intent = $state<Intent>('Approve');
  let files = $state.raw<Decidable[]>([]);
  let code = $state.raw<Code | null>(null);
  let comment = $state('');
  let trouble = $state('');
  let unclear = false;
  let signedOut = false;
  let busy = $state(false);
  let box = $state<HTMLDialogElement>();
  let heading = $state<HTMLElement>();
  let reason = $state<HTMLTextAreaElement>();

  const only = $derived(files.length === 1 ? files[0] : undefined);
  const name = $derived(visible(only?.fileName ?? only?.signingRequestId));
  const denies = $derived(intent === 'Deny');
  const after = $derived(missing(only?.approvals) - 1);

  // An unfinished comment is kept, even if the user leaves the page and returns.
  const draft = () => `comment ${files.map((f) => f.signingRequestId).join(' ')}`;
  const put = () => files.length > 0 && keep(draft(), comment);
  onDestroy(put);

  function prepare(what: Intent, which: Decidable[], by: Code | null) {
    intent = what;
    put();
    files = which;
    comment = recall<string>(draft()) ?? '';
    code = by;
    trouble = '';
    unclear = signedOut = false;
  }

  async function show() {
    await tick();
    box?.showModal();
    (denies ? reason : heading)?.focus();
  }

  /** Opens the dialog. */
  export async function ask(what: Intent, which: Decidable[], by: Code | null = null) {
    prepare(what, which, by);
    await show();
  }

  /** Approves at once. The dialog opens only if the user has an unfinished comment, or to report a failure. */
  export async function approve(file: Decidable) {
    if (busy) return;
    prepare('Approve', [file], null);
    if (comment.trim() === '') await send();
    if (files.length > 0 && !signedOut) await show();
  }

  async function send(event?: SubmitEvent) {
    event?.preventDefault();
    if (busy) return;
    busy = true;
    trouble = '';
    let counts = true;
    const all = files;
    const one = name;
    try {
      for (const file of all) {
        try {
          counts = (await decide(me.organizationId, file, intent, comment.trim(), code)) && counts;
        } catch (cause) {
          if (!unclear || !isRepeat(cause)) throw cause;
        }
        files = files.filter((f) => f !== file);
      }
      box?.close();
      comment = '';
      const what = all.length === 1 ? one : t.requests.count(all.length);
      ondone(fill(counts ? (denies ? t.question.denied : t.question.approved) : t.question.recorded, { file: what }));
    } catch (cause) {
      unclear = isUnclear(cause);
      trouble = unclear ? t.question.notArrived : words(cause);
      signedOut = cause instanceof Refusal && cause.status === 401;
      if (signedOut) box?.close();
    }
    busy = false;
  }
</script>

<dialog class={['confirm', denies && 'against']} bind:this={box} aria-labelledby="{id}-title">
  <form onsubmit={send}>
    <h2 id="{id}-title" tabindex="-1" bind:this={heading}>
      {#if only}
        <Say text={denies ? (code ? t.question.denyByCode : t.question.deny) : code ? t.question.approveByCode : t.question.approve} file={name} />
      {:else}
        {denies ? t.question.denyMany(files.length) : t.question.approveMany(files.length)}
      {/if}
    </h2>
    {#if !only}
      <ol class="rows">
        {#each files as file (file.signingRequestId)}
          <li><b class="name"><bdi>{visible(file.fileName ?? file.signingRequestId)}</bdi></b> <span class="small soft">{size(file.size)}</span></li>
        {/each}
      </ol>
    {/if}
    {#if denies}
      <p>{t.question.ends}</p>
    {:else if only}
      <p><Say text={after <= 0 ? t.question.last : t.question.notLast(after)} name={{ strong: signer || (me.organizationName ?? '') }} /></p>
      <p class="small soft"><Say text={version ? t.question.facts : t.question.factsNoVersion} {version} size={size(only.size)} digest={only.sha256?.slice(0, 8) ?? ''} /></p>
    {:else}
      <p>{t.question.manyText}</p>
    {/if}
    <div class="field">
      <label for="{id}-why">{denies ? t.question.reason : t.question.comment}</label>
      <textarea id="{id}-why" rows={denies ? 3 : 2} required={denies} maxlength="4000" aria-describedby="{id}-hint" bind:this={reason} bind:value={comment}></textarea>
      <p class="hint" id="{id}-hint">{t.question.reasonHint}</p>
    </div>
    {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
    <div class="actions">
      <button class={denies ? 'deny' : 'approve'} aria-disabled={busy}>
        {#if only}<Say text={denies ? t.question.denyOne : t.question.approveOne} file={name} />{:else}{denies ? t.question.denyAll(files.length) : t.question.approveAll(files.length)}{/if}
      </button>
      <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
    </div>
  </form>
</dialog>
