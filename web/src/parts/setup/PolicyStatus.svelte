<!-- Shows the status of a signing policy as badges.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Policy } from '../../lib/client.ts';
  import { t } from '../../texts/index.ts';

  /** 'hasDraft' is true if a change to the policy waits for administrators' signatures. */
  let { policy, hasDraft = false }: { policy: Policy; hasDraft?: boolean } = $props();
  const purpose = $derived(t.projects.purposes[policy.certificate?.purpose ?? '']);
</script>

<span class="badges">
  <span class={['tag', !policy.frozen && 'good']}>{policy.frozen ? t.projects.status.frozen : t.projects.status.active}</span>
  {#if purpose}<span class="tag plain">{purpose}</span>{/if}
  {#if hasDraft}<span class="tag">{t.setup.draft.waits}</span>{/if}
</span>
