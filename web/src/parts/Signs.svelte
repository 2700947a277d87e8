<!-- Lists the decisions on a request, and the approvers who may still decide.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Approvals, Me } from '../lib/client.ts';
  import { atTime, date, list } from '../lib/format.ts';
  import { approved, missing } from '../lib/standing.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import { userLabel } from '../lib/user.ts';

  let { approvals, me, open = true }: { approvals: Approvals; me: Me; open?: boolean } = $props();

  const named = (userId: string, name: string) => (userId === me.userId ? t.request.you : visible(name));
  const pending = $derived(open ? missing(approvals) : 0);
  const asked = $derived([...(approvals.asked ?? [])].sort((a, b) => Number(b.userId === me.userId) - Number(a.userId === me.userId)));
  const available = $derived(asked.filter((a) => !a.awayUntil).map((a) => named(a.userId, userLabel(a))));
  const absences = $derived(asked.filter((a) => a.awayUntil).map((a) => `${named(a.userId, userLabel(a))}: ${t.request.awayUntil(date(a.awayUntil))}`));
</script>

{#if approvals.given.length + pending > 0}
  <ol class="approvals" aria-label={t.request.approvalsLabel(approved(approvals), approvals.required)}>
    {#each approvals.given as one (one.approverId)}
      {@const yes = one.decision === 'approve'}
      <li>
        <span class={['tag', yes ? 'good' : 'bad']}>{yes ? t.projects.request.approved : t.projects.request.denied}</span>
        <span><bdi>{named(one.approverId, userLabel(one))}</bdi> <span class="soft">{atTime(one.at)}</span></span>
      </li>
    {/each}
    {#if pending > 0}
      <li>
        <span class="tag">{t.projects.request.pending(pending)}</span>
        <span><bdi>{list(available, pending < available.length ? 'disjunction' : 'conjunction')}</bdi> <bdi class="soft">{absences.join(', ')}</bdi></span>
      </li>
    {/if}
  </ol>
{/if}
