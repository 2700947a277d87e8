<!-- Shows the dashboard's key figures.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Schemas } from '../../lib/client.ts';
  import { count, duration } from '../../lib/format.ts';
  import { t } from '../../texts/index.ts';

  interface Props {
    pending: number;
    /** null if the user may not view drafts. */
    drafts: number | null;
    statistics: NonNullable<Schemas['Dashboard']['statistics']>;
  }
  let { pending, drafts, statistics }: Props = $props();
  const texts = t.dashboard;
  const average = $derived(statistics.timeToApproval.averageSeconds);
</script>

<dl class="figures">
  <div class="card">
    <dt><a href="/requests?status=WaitingForApproval">{texts.pending}</a></dt>
    <dd>{count(pending)}</dd>
  </div>
  {#if drafts !== null}
    <div class="card">
      <dt>{texts.drafts}</dt>
      <dd>{count(drafts)}</dd>
    </div>
  {/if}
  <div class="card">
    <dt>{texts.signedIn(statistics.days.length)}</dt>
    <dd>{count(statistics.days.reduce((sum, day) => sum + day.completed, 0))}</dd>
  </div>
  <div class="card">
    <dt>{texts.average}</dt>
    <dd>{average === undefined ? texts.noValue : duration(average)}</dd>
  </div>
</dl>
