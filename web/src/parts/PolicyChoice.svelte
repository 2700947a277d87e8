<!-- Renders a signing policy as an option with a description.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Me, Policy } from '../lib/client.ts';
  import { list } from '../lib/format.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import { userLabel } from '../lib/user.ts';

  let { policy, me, chosen = $bindable() }: { policy: Policy; me: Me; chosen: string } = $props();
  const others = $derived(policy.approvers.filter((a) => a.userId !== me.userId));
  const enough = $derived(others.length >= policy.quorum);
  const meaning = $derived(
    [
      t.newRequest.purposes[policy.certificate?.purpose ?? ''],
      policy.quorum === 0 ? t.newRequest.noApproval : t.newRequest.approvals(policy.quorum, visible(list(others.map(userLabel)))),
      policy.quorum > 0 && others.length < policy.approvers.length && (enough ? t.newRequest.notYours : t.newRequest.tooFew),
    ].filter(Boolean),
  );
</script>

<label class="choice">
  <input type="radio" name="policy" value={policy.signingPolicyId} required disabled={!enough} bind:group={chosen} />
  <span><b><bdi>{visible(policy.signingPolicyName)}</bdi> {#if policy.frozen}<b class="state wait"><Icon name="stop" /> {t.state.stopped}</b>{/if}</b> <span class="small soft">{meaning.join(' ')}</span></span>
</label>
