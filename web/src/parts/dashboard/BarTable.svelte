<!-- Shows a table of request counts with a horizontal bar in each row.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { count } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let { title, heading, rows }: { title: string; heading: string; rows: { label: string; value: number; href?: string }[] } = $props();
  const highest = $derived(Math.max(1, ...rows.map((row) => row.value)));
</script>

<table class="data-table" aria-label={title}>
  <thead>
    <tr><th scope="col">{heading}</th><th class="number" scope="col" colspan="2">{t.dashboard.requests}</th></tr>
  </thead>
  <tbody>
    {#each rows as row, i (i)}
      <tr>
        <th scope="row">{#if row.href}<a href={row.href}><bdi>{visible(row.label)}</bdi></a>{:else}{row.label}{/if}</th>
        <td class="bar">
          <svg class="chart" height="10" aria-hidden="true">
            <rect class="mark-track" width="100%" height="10" rx="2" />
            {#if row.value > 0}<rect class="mark-bar" width="{Math.max(1, (row.value * 100) / highest)}%" height="10" rx="2" />{/if}
          </svg>
        </td>
        <td class="number">{count(row.value)}</td>
      </tr>
    {/each}
  </tbody>
</table>
