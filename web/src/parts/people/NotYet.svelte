<!-- Shows that a change was accepted but is not in effect: administrators must sign it, or Kafka is unavailable.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../../texts/index.ts';
  import type { Pending } from '../../lib/form.svelte.ts';

  let { pending }: { pending: Pending } = $props();
</script>

<div class="notice wait" role="status">
  {#if pending.draftId}
    <h3>{t.people.unsignedTitle(pending.signaturesMissing ?? 1)}</h3>
    <p class="small">{t.people.unsignedText}</p>
    <code class="code" translate="no">countersign policy sign --draft {pending.draftId}</code>
  {:else}
    <h3>{t.people.waitsTitle}</h3>
    <p class="small">{t.people.waitsText}</p>
  {/if}
</div>
