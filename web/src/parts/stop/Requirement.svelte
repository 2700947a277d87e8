<!-- States what lifting a freeze will require, and warns if too few administrators are enrolled for that.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { ThawRequirement } from '../../lib/stops.ts';
  import { t } from '../../texts/index.ts';
  import TooFewAdministrators from '../certificates/TooFewAdministrators.svelte';

  let { requirement }: { requirement: ThawRequirement } = $props();
  const { signatures, enrolled } = $derived(requirement);
</script>

<p class="small">{signatures > 0 ? t.protection.unfreezeProtected(signatures) : t.protection.unfreezeStandard}</p>
{#if enrolled < signatures}<TooFewAdministrators {enrolled} consequence={t.protection.enrollToUnfreeze} />{/if}
