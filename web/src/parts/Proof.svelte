<!-- Explains how to verify a signature and its approvals without this application.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Refusal, api, got, type Request } from '../lib/client.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import ProofButton from './verify/ProofButton.svelte';

  let { organizationId, request }: { organizationId: string; request: Request } = $props();
  const receipt = $derived(`/Api/v1/${organizationId}/SigningRequests/${request.signingRequestId}/Receipt`);
  let logged = $state<'soon' | 'there' | 'none'>('soon');

  // A signature reaches the audit log shortly after signing. Wait for it, so users do not download an incomplete receipt.
  const PAUSE_MS = 2_000;
  onMount(() => {
    let timer = 0;
    const path = { organizationId, requestId: request.signingRequestId };
    const look = () =>
      got(api.GET('/Api/v1/{organizationId}/SigningRequests/{requestId}/Receipt', { params: { path } })).then(
        () => (logged = 'there'),
        (cause: unknown) => {
          if (cause instanceof Refusal && cause.status === 404) logged = 'none';
          else timer = window.setTimeout(look, PAUSE_MS);
        },
      );
    void look();
    return () => clearTimeout(timer);
  });

  /** Quotes a name as a single shell word. */
  const quoted = (name: string) => (/^[\w.+-]+$/.test(name) ? name : `'${name.replaceAll("'", String.raw`'\''`)}'`);
  const file = $derived(quoted(visible(request.fileName)));
</script>

<section class="card" aria-labelledby="proof">
  <div class="head">
    <h2 id="proof">{t.request.proof}</h2>
    <p class="small soft">{t.request.proofText}</p>
  </div>
  <dl class="facts">
    <dt>{t.request.proofSignature}</dt>
    <dd><span class="state good"><Icon name="checked" /> {t.request.proofValid}</span> <p class="small soft">{t.request.proofSignatureText}</p></dd>
    {#if logged !== 'none'}
      <dt>{t.verify.proof}</dt>
      <dd>
        <ProofButton {organizationId} requestId={request.signingRequestId} />
        <p class="small soft">{t.verify.proofText}</p>
      </dd>
      <dt>{t.request.proofLog}</dt>
      <dd>
        {#if logged === 'there'}<a href={receipt} download="{request.signingRequestId}.proof">{t.request.proofDownload}</a>{:else}{t.request.proofSoon}{/if}
        <p class="small soft">{t.request.proofLogText}</p>
      </dd>
    {/if}
  </dl>
  <div class="head">
    <h3>{t.request.checkTitle}</h3>
    <p class="small soft">{t.request.checkText}</p>
  </div>
  <dl class="checks">
    {#if request.fileName}
      <dt>{t.request.checkSigner}</dt>
      <dd><code class="code" translate="no">osslsigncode verify {file}</code></dd>
    {/if}
    {#if logged !== 'none'}
      <dt>{t.verify.proofCheck}</dt>
      <dd><code class="code" translate="no">countersign audit check {request.signingRequestId}.proof.json --trust root.pub</code></dd>
    {/if}
    <dt>{t.request.checkPeople}</dt>
    <dd><code class="code" translate="no">countersign audit show {request.signingRequestId}</code></dd>
  </dl>
</section>
