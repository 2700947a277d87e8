<!-- Shows an existing signature: its signer, root and time, or why it is not trusted.
     SPDX-License-Identifier: Apache-2.0 -->
<script>
  import { atTime } from '../lib/format.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Say from './Say.svelte';

  let { signer } = $props();
  // Requests from older versions record only whether the signature was intact.
  const verdicts = $derived({
    trusted: ['good', t.mailed.trusted],
    notTrusted: ['bad', signer.root ? t.mailed.notTrusted : t.mailed.unknownIssuer],
    broken: ['bad', t.mailed.broken],
  });
  const [tone, words] = $derived(verdicts[signer.trust] ?? (signer.valid ? ['', t.mailed.intact] : ['bad', t.mailed.notValid]));
  // An invalid timestamp does not prove the signing time.
  const since = $derived(!signer.trust || signer.timestampedBy ? signer.timestamp : undefined);
</script>

<li>
  <bdi>{visible(signer.subject)}</bdi>
  <span class={['tag', tone]}>{words}</span>
  <div class="soft small">
    {#if signer.issuer}<Say text={t.mailed.issuer} name={signer.issuer} />{/if}
    {#if signer.root}<Say text={t.mailed.root} name={signer.root} />{/if}
    {#if since}<Say text={t.mailed.signedOn} time={atTime(since)} />{:else}{t.mailed.noTimestamp}{/if}
    {#if signer.detail}<br />{visible(signer.detail)}{/if}
  </div>
</li>
