<!-- Shows the signing request that a verified file matches: time, certificate, policy, submitter, approvers and build.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { pathOf, type Me, type Row } from '../../lib/client.ts';
  import { when } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import type { Verification } from '../../lib/verify/calls.ts';
  import { t } from '../../texts/index.ts';
  import Digest from '../Digest.svelte';
  import State from '../State.svelte';
  import Stated from '../Stated.svelte';
  import UserName from '../UserName.svelte';
  import ProofButton from './ProofButton.svelte';

  let { me, result, request }: { me: Me; result: Verification; request: Row } = $props();
  const signed = $derived(result.verdict === 'signed');
  const certificate = $derived(result.certificate);
  const approvals = $derived(request.approvals?.given.filter((one) => one.decision === 'approve') ?? []);
</script>

<div class="columns">
  <div>
    <section class="card" aria-labelledby="matched">
      <div class="head">
        <h2 id="matched">{signed ? t.verify.request : t.verify.related}</h2>
        {#if !signed}<p class="small soft">{certificate ? t.verify.modifiedText : t.verify.relatedText}</p>{/if}
      </div>
      <dl class="facts">
        <dt>{t.verify.artifact}</dt>
        <dd>
          <a href={pathOf(request.webLink)}><bdi>{visible(request.fileName)}</bdi></a>
          <p class="small soft mono" translate="no">{request.signingRequestId}</p>
        </dd>
        {#if result.file?.inner}
          <dt>{t.verify.inner}</dt>
          <dd><bdi>{visible(result.file.path)}</bdi></dd>
        {/if}
        {#if certificate}
          <dt>{t.verify.signedAt}</dt>
          <dd><time datetime={request.finishedAt}>{when(request.finishedAt)}</time></dd>
          <dt>{t.verify.certificate}</dt>
          <dd>
            <bdi>{visible(certificate.name || certificate.slug)}</bdi>
            {#if certificate.purpose === 'test'}<span class="tag">{t.verify.testCertificate}</span>{/if}
            {#if certificate.revokedAt}<span class="tag bad">{t.verify.revoked(when(certificate.revokedAt))}</span>{/if}
            <p class="small soft"><bdi>{visible(certificate.subject)}</bdi></p>
            {#if request.afterRevocation}<p class="problem">{t.verify.afterRevocation}</p>{/if}
          </dd>
          <dt>{t.verify.thumbprint}</dt>
          <dd><Digest value={certificate.sha1} /></dd>
        {:else}
          <dt>{t.verify.status}</dt>
          <dd><State {request} userId={me.userId} /></dd>
          <dt>{t.verify.submittedAt}</dt>
          <dd><time datetime={request.submittedAt}>{when(request.submittedAt)}</time></dd>
        {/if}
        <dt>{t.verify.policy}</dt>
        <dd><bdi>{visible(request.projectName)}</bdi> / <bdi>{visible(request.signingPolicyName)}</bdi></dd>
        <dt>{t.verify.submitter}</dt>
        <dd><UserName user={request.submitter} /></dd>
        {#if certificate}
          <dt>{t.verify.approvers}</dt>
          <dd>
            {#each approvals as approval (approval.approverId)}
              <p><UserName user={approval} /> <time class="small soft" datetime={approval.at}>{when(approval.at)}</time></p>
            {:else}{t.verify.noApproval}{/each}
          </dd>
        {/if}
      </dl>
    </section>
  </div>
  <div>
    <Stated request={result} />
    {#if signed}
      <section class="card" aria-labelledby="proof">
        <div class="head">
          <h2 id="proof">{t.verify.proof}</h2>
          <p class="small soft">{t.verify.proofText}</p>
        </div>
        <ProofButton organizationId={me.organizationId} requestId={request.signingRequestId} />
        <code class="code" translate="no">countersign audit check {request.signingRequestId}.proof.json --trust root.pub</code>
      </section>
    {/if}
  </div>
</div>
