<!-- Shows one line for each required approval, with the approver's name or the users who may still approve.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Approvals, Me } from '../lib/client.ts';
  import { atTime, date, list } from '../lib/format.ts';
  import { approved, missing } from '../lib/standing.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import { userLabel } from '../lib/user.ts';

  let { approvals, me, open = true }: { approvals: Approvals; me: Me; open?: boolean } = $props();

  interface Line {
    names: string;
    under: string;
  }
  const named = (userId: string, name: string) => (userId === me.userId ? t.request.you : visible(name));
  const lines = $derived.by((): Line[] => {
    const left = open ? missing(approvals) : 0;
    const all = approvals.asked ?? [];
    const here = all.filter((a) => !a.awayUntil).sort((a, b) => Number(b.userId === me.userId) - Number(a.userId === me.userId));
    const names = here.map((a) => named(a.userId, userLabel(a)));
    const away = all.filter((a) => a.awayUntil).map((a) => `${named(a.userId, userLabel(a))}: ${t.request.awayUntil(date(a.awayUntil))}`);
    return Array.from({ length: left }, (_, i) => {
      if (names.length <= left) return { names: names[i] ?? '', under: i === left - 1 ? away.join(', ') : '' };
      const rest = list(names.slice(1), 'disjunction');
      return i === 0 ? { names: names[0] ?? '', under: left === 1 ? [t.request.or(rest), ...away].join(', ') : '' } : { names: rest, under: i === left - 1 ? away.join(', ') : '' };
    });
  });
</script>

{#if approvals.given.length + lines.length > 0}
  <ol class="signs" aria-label={t.request.approvalsLabel(approved(approvals), approvals.required)}>
    {#each approvals.given as one (one.approverId)}
      {@const yes = one.decision === 'approve'}
      <li class={yes ? 'given' : 'denied'}>
        <b><Icon name={yes ? 'sign' : 'denied'} /> <bdi>{named(one.approverId, userLabel(one))}</bdi></b>{yes ? t.request.approvedAt(atTime(one.at)) : t.request.deniedAt(atTime(one.at))}
      </li>
    {/each}
    {#each lines as line, i (i)}
      <li><b><bdi>{line.names}</bdi></b><bdi>{line.under}</bdi></li>
    {/each}
  </ol>
{/if}
