<!-- Shows the dashboard's charts for the selected period.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Schemas } from '../../lib/client.ts';
  import { duration } from '../../lib/format.ts';
  import { t } from '../../texts/index.ts';
  import BarTable from './BarTable.svelte';
  import DailyChart from './DailyChart.svelte';

  interface Props {
    statistics: NonNullable<Schemas['Dashboard']['statistics']>;
    /** The length of the selected period. */
    days: number;
    choose: (days: number) => void;
  }
  let { statistics, days, choose }: Props = $props();
  const texts = t.dashboard;

  function rangeLabel(from: number | undefined, to: number | undefined): string {
    if (from === undefined) return texts.upTo(duration(to ?? 0));
    return to === undefined ? texts.over(duration(from)) : texts.between(duration(from), duration(to));
  }
  const waits = $derived(statistics.timeToApproval.buckets.map((bucket, i, all) => ({ label: rangeLabel(all[i - 1]?.upToSeconds, bucket.upToSeconds), value: bucket.requests })));
  const certificates = $derived(
    statistics.certificates
      .map((c) => ({ label: c.certificateName || c.certificateSlug, value: c.completed, href: `/requests?${new URLSearchParams({ certificateSlug: c.certificateSlug, status: 'Completed' })}` }))
      .sort((a, b) => b.value - a.value),
  );
</script>

<div class="lead with-actions">
  <h2>{texts.statistics}</h2>
  <div class="field inline">
    <label class="small soft" for="period">{texts.period}</label>
    <select id="period" value={days} onchange={(e) => choose(Number(e.currentTarget.value))}>
      {#each [7, 30, 90] as n (n)}<option value={n}>{texts.days(n)}</option>{/each}
    </select>
  </div>
</div>
{#if !statistics.complete}<p class="notice wait" role="status">{texts.incomplete}</p>{/if}

<section class="card" aria-labelledby="per-day">
  <div class="head">
    <h3 id="per-day">{texts.perDay}</h3>
    <p class="small soft">{texts.perDayText}</p>
  </div>
  <DailyChart days={statistics.days} />
</section>

<div class="columns">
  <section class="card" aria-labelledby="approval-time">
    <div class="head">
      <h3 id="approval-time">{texts.approval}</h3>
      <p class="small soft">{texts.approvalText}</p>
    </div>
    {#if statistics.timeToApproval.requests === 0}<p class="soft">{texts.noApprovals}</p>{:else}<BarTable title={texts.approval} heading={texts.approval} rows={waits} />{/if}
  </section>
  <section class="card" aria-labelledby="per-certificate">
    <div class="head">
      <h3 id="per-certificate">{texts.perCertificate}</h3>
      <p class="small soft">{texts.perCertificateText}</p>
    </div>
    {#if certificates.length === 0}<p class="soft">{texts.noSignatures}</p>{:else}<BarTable title={texts.perCertificate} heading={texts.certificate} rows={certificates} />{/if}
  </section>
</div>
