<!-- Shows requests per day as stacked bars, with the same figures in a table. Each outcome has its own pattern as well as its color.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Schemas } from '../../lib/client.ts';
  import { compact, count, utcDate } from '../../lib/format.ts';
  import { t } from '../../texts/index.ts';

  type Day = NonNullable<Schemas['Dashboard']['statistics']>['days'][number];
  let { days }: { days: Day[] } = $props();
  const id = $props.id();
  const texts = t.dashboard;

  const HEIGHT = 160;
  const MIN_BAR_HEIGHT = 3;
  /** 'gaps' is the part of a 6 by 6 tile that stays blank. */
  const outcomes = [
    { key: 'completed', gaps: '' },
    { key: 'failed', gaps: 'M0 6V4l4-4h2zM4 6l2-2v2z' },
    { key: 'denied', gaps: 'M2 2h2v2H2z' },
    { key: 'canceled', gaps: 'M0 0h2v6H0z' },
  ] as const;
  const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
  const total = (day: Day) => sum(outcomes.map((o) => day[o.key]));
  const all = $derived(sum(days.map(total)));

  /** The top of the axis. Both it and its half are round numbers. */
  const top = $derived.by(() => {
    const highest = Math.max(2, ...days.map(total));
    const power = 10 ** Math.floor(Math.log10(highest));
    return ([1, 2, 4, 6, 8, 10].find((factor) => factor * power >= highest) ?? 10) * power;
  });

  /** A single failure among thousands of signatures stays visible. */
  function segments(day: Day) {
    let y = HEIGHT;
    return outcomes.filter((o) => day[o.key] > 0).map(({ key }) => {
      const height = Math.max(MIN_BAR_HEIGHT, (day[key] / top) * HEIGHT);
      y -= height;
      return { key, y, height };
    });
  }
</script>

{#if all === 0}
  <p class="soft">{texts.noRequests}</p>
{:else}
  <svg class="chart days" height={HEIGHT + 24} role="img" aria-label={texts.perDaySummary(all, days.length)}>
    <defs>
      {#each outcomes as o (o.key)}
        <pattern id="{id}-{o.key}" width="6" height="6" patternUnits="userSpaceOnUse"><rect class="mark-{o.key}" width="6" height="6" /><path class="mark-gap" d={o.gaps} /></pattern>
      {/each}
    </defs>
    {#each [0, 0.5, 1] as share (share)}
      {@const y = HEIGHT * (1 - share)}
      <line x1="0" x2="100%" y1={y} y2={y} />
      <text x="-8" y={y + 4} text-anchor="end">{compact(top * share)}</text>
    {/each}
    {#each days as day, i (day.date)}
      {#each segments(day) as s (s.key)}
        <rect x="{((i + 0.12) * 100) / days.length}%" width="{76 / days.length}%" y={s.y} height={s.height} fill="url(#{id}-{s.key})">
          <title>{utcDate(day.date)}: {texts.outcomes[s.key]} {count(day[s.key])}</title>
        </rect>
      {/each}
    {/each}
    <text x="0" y={HEIGHT + 18}>{utcDate(days[0]?.date)}</text>
    <text x="100%" y={HEIGHT + 18} text-anchor="end">{utcDate(days.at(-1)?.date)}</text>
  </svg>
  <ul class="chart-legend">
    {#each outcomes as o (o.key)}
      <li><svg width="14" height="14" aria-hidden="true"><rect width="14" height="14" rx="2" fill="url(#{id}-{o.key})" /></svg> {texts.outcomes[o.key]} <b>{count(sum(days.map((day) => day[o.key])))}</b></li>
    {/each}
  </ul>
  <details>
    <summary>{texts.showTable}</summary>
    <table class="data-table dense" aria-label={texts.perDay}>
      <thead>
        <tr><th scope="col">{texts.date}</th>{#each outcomes as o (o.key)}<th class="number" scope="col">{texts.outcomes[o.key]}</th>{/each}</tr>
      </thead>
      <tbody>
        {#each [...days].reverse() as day (day.date)}
          <tr><th scope="row">{utcDate(day.date)}</th>{#each outcomes as o (o.key)}<td class="number">{count(day[o.key])}</td>{/each}</tr>
        {/each}
      </tbody>
    </table>
  </details>
{/if}
