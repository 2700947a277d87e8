<!-- Shows a request's status as a badge with an icon and a label.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { standing } from '../lib/standing.ts';
  import { visible } from '../lib/text.js';
  import Icon from './Icon.svelte';

  let { request, userId, more = false }: { request: Parameters<typeof standing>[0]; userId: string; more?: boolean } = $props();
  const is = $derived(standing(request, userId));
  /** A request that is still open differs from a canceled or expired one. */
  const tone = $derived(is.tone !== 'none' || request.isFinalStatus ? is.tone : request.status === 'WaitingForApproval' ? 'wait' : 'active');
</script>

<span class={['state badge', tone]}><Icon name={is.icon} turning={is.turning ?? false} /> {visible(is.word)}</span>
{#if more && is.more}<span class="sub">{visible(is.more)}</span>{/if}
