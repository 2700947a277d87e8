<!-- Shows whether the audit log is available and has a valid checkpoint.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Schemas } from '../../lib/client.ts';
  import { when } from '../../lib/format.ts';
  import { manual } from '../../lib/manual.ts';
  import { t } from '../../texts/index.ts';

  let { organizationId }: { organizationId: string } = $props();
  let log = $state.raw<Schemas['AuditLogStatus'] | null>(null);
  const TONES = { Verified: 'good', Invalid: 'bad', Unavailable: '', NotConfigured: 'plain' };
  const texts = t.activity.status;

  onMount(async () => {
    // If the gateway does not respond, the list of entries reports that.
    log = await got(api.GET('/Api/v1/{organizationId}/AuditLog', { params: { path: { organizationId } } })).catch(() => null);
  });
</script>

<section class="card log-status" aria-label={texts.title}>
  {#if log}
    <span class={['tag', TONES[log.status]]}>{texts.badges[log.status]}</span>
    <p class="small soft">
      {log.status === 'Verified' ? texts.summary(log.entries ?? 0, when(log.newestEntryAt)) : texts.causes[log.status]}
      <a href={manual('how-to/operate/audit')}>{texts.verify}</a>
    </p>
  {:else}
    <span class="tag plain">{texts.checking}</span>
  {/if}
</section>
