<!-- Warns that signing replaces another publisher's signature on the artifact itself.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Item } from '../lib/client.ts';
  import { useOutcome } from '../lib/signing-outcome.ts';
  import { commonName } from '../lib/subject.ts';
  import { t } from '../texts/index.ts';
  import Say from './Say.svelte';

  let { item }: { item: Item } = $props();
  const outcome = useOutcome();
</script>

{#if item.remarks?.includes('signatureReplaced') && outcome() !== 'unsigned'}
  <div class="notice wait">
    <p><Say text={outcome() === 'signed' ? t.projects.request.signatureWasReplaced : t.inside.remarks.signatureReplaced} name={commonName(item.existingSigners[0]?.subject)} /></p>
  </div>
{/if}
