<!-- Finds the signing request that a file came from. The file leaves the browser only if the user chooses to upload it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { words } from '../lib/client.ts';
  import { manual } from '../lib/manual.ts';
  import { visible } from '../lib/text.js';
  import { verifyByDigests, verifyByUpload, type Verification } from '../lib/verify/calls.ts';
  import type { PageProps } from '../pages.ts';
  import Digest from '../parts/Digest.svelte';
  import Icon from '../parts/Icon.svelte';
  import Say from '../parts/Say.svelte';
  import MatchedRequest from '../parts/verify/MatchedRequest.svelte';
  import { t } from '../texts/index.ts';

  let { me }: PageProps = $props();
  const TONES = { signed: 'good', modified: 'bad', signedElsewhere: 'bad', unsigned: 'wait', unknown: 'wait', inconclusive: 'wait' } as const;

  let file = $state.raw<File | null>(null);
  let result = $state.raw<Verification | null>(null);
  let step = $state<'reading' | 'uploading' | null>(null);
  let done = $state(0);
  let problem = $state('');
  let over = $state(false);
  let current = new AbortController();
  onDestroy(() => current.abort());

  async function verify(chosen: File | null | undefined, upload = false) {
    if (!chosen) return;
    current.abort();
    const { signal } = (current = new AbortController());
    file = chosen;
    result = null;
    problem = '';
    done = 0;
    step = upload ? 'uploading' : 'reading';
    try {
      const answer = await (upload ? verifyByUpload(me.organizationId, chosen, signal) : verifyByDigests(me.organizationId, chosen, (n) => (done = n), signal));
      if (!signal.aborted) result = answer;
    } catch (cause) {
      if (!signal.aborted) problem = words(cause);
    }
    if (!signal.aborted) step = null;
  }

  function drop(event: DragEvent) {
    event.preventDefault();
    over = false;
    void verify(event.dataTransfer?.files[0]);
  }

  function choose(input: HTMLInputElement) {
    void verify(input.files?.[0]);
    input.value = ''; // choosing the same file again must start another verification
  }
</script>

<svelte:head><title>{t.title(t.verify.title)}</title></svelte:head>
<svelte:window ondragover={(event) => event.preventDefault()} ondrop={drop} />

<div class="lead">
  <h1>{t.verify.title}</h1>
  <p class="soft">{t.verify.lead} <a href={manual('how-to/admin/verify')}>{t.verify.manual}</a></p>
</div>

<div class={['drop', over && 'over']} role="group" ondragenter={() => (over = true)} ondragleave={() => (over = false)}>
  <label for="file">{t.verify.drop}</label>
  <input id="file" type="file" aria-describedby="file-hint" onchange={(event) => choose(event.currentTarget)} />
  <p class="small soft" id="file-hint">{t.verify.dropHint}</p>
</div>

<div role="status">
  {#if file && step}
    <div class="card">
      <p id="step"><Say text={t.verify[step]} name={file.name} /></p>
      {#if step === 'reading'}<progress aria-labelledby="step" max={file.size} value={done}></progress>{:else}<progress aria-labelledby="step"></progress>{/if}
    </div>
  {:else if file && result}
    <div class={['notice', TONES[result.verdict]]}>
      <h2>{t.verify.verdicts[result.verdict]}: <bdi>{visible(file.name)}</bdi></h2>
      <p>{result.message}</p>
      {#if result.verdict === 'signed' && result.file?.role === 'container'}<p>{t.verify.container}</p>{/if}
      <p class="small">{t.verify.sha256} <Digest value={result.sha256} /></p>
      {#if result.reason === 'notInspected'}
        <p>{t.verify.uploadHint}</p>
        <div class="actions"><button type="button" onclick={() => verify(file, true)}><Icon name="upload" /> {t.verify.upload}</button></div>
      {:else if result.reason === 'indexing'}
        <div class="actions"><button type="button" onclick={() => verify(file)}>{t.verify.again}</button></div>
      {/if}
    </div>
  {:else if problem}
    <div class="notice bad">
      <h2>{t.verify.failed}</h2>
      <p>{problem}</p>
      <div class="actions"><button type="button" onclick={() => verify(file)}>{t.verify.again}</button></div>
    </div>
  {/if}
</div>

{#if result?.signingRequest}<MatchedRequest {me} {result} request={result.signingRequest} />{/if}
