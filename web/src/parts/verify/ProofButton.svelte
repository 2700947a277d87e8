<!-- Downloads the complete proof of a finished request.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { words } from '../../lib/client.ts';
  import { fetchProof } from '../../lib/verify/calls.ts';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { organizationId, requestId }: { organizationId: string; requestId: string } = $props();
  let busy = $state(false);
  let problem = $state('');

  async function download() {
    if (busy) return;
    busy = true;
    problem = '';
    try {
      const href = URL.createObjectURL(await fetchProof(organizationId, requestId));
      Object.assign(document.createElement('a'), { href, download: `${requestId}.proof.json` }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60_000);
    } catch (cause) {
      problem = words(cause);
    }
    busy = false;
  }
</script>

<div class="actions">
  <button type="button" onclick={download} aria-disabled={busy}><Icon name="download" /> {busy ? t.verify.proofBusy : t.verify.proofDownload}</button>
</div>
{#if problem}<p class="problem" role="alert">{problem}</p>{/if}
