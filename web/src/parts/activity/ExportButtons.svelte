<!-- Offers to export the selected activity as CSV or JSON, and reports the progress.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { exportActivity } from '../../lib/activity-export.ts';
  import type { Selection } from '../../lib/activity.ts';
  import { words } from '../../lib/client.ts';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { organizationId, selection }: { organizationId: string; selection: Selection } = $props();
  let busy = $state(false);
  let status = $state('');
  let failure = $state('');

  async function start(format: 'csv' | 'json') {
    if (busy) return;
    busy = true;
    failure = '';
    status = t.activity.exporting(0);
    try {
      const done = await exportActivity(organizationId, selection, format, (n) => (status = t.activity.exporting(n)));
      const missing = done.logUnavailable ? t.activity.logUnavailable : done.unlogged > 0 ? t.activity.unlogged(done.unlogged) : '';
      status = `${t.activity.exported(done.entries)} ${missing}`;
    } catch (cause) {
      status = '';
      failure = words(cause);
    }
    busy = false;
  }
</script>

<div class="activity-export">
  <div class="actions">
    <button type="button" aria-disabled={busy} onclick={() => start('csv')}><Icon name="download" /> {t.activity.exportCsv}</button>
    <button type="button" aria-disabled={busy} onclick={() => start('json')}><Icon name="download" /> {t.activity.exportJson}</button>
  </div>
  <p class="small soft" aria-live="polite">{status}</p>
  {#if failure}<p class="problem small" role="alert">{failure}</p>{/if}
</div>
