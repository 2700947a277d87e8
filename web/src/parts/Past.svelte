<!-- Shows a request's timeline with the audit log entry of each event, followed by the next steps.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, type Request } from '../lib/client.ts';
  import { about, count, when } from '../lib/format.ts';
  import type { IconName } from '../lib/icons.ts';
  import { missing } from '../lib/standing.ts';
  import { t } from '../texts/index.ts';
  import EntityActivity from './activity/EntityActivity.svelte';
  import Icon from './Icon.svelte';
  import Say from './Say.svelte';

  let { organizationId, request }: { organizationId: string; request: Request } = $props();
  const ask = async (log: boolean) => {
    const path = { organizationId, requestId: request.signingRequestId };
    return (await got(api.GET('/Api/v1/{organizationId}/SigningRequests/{requestId}/Timeline', { params: { path, query: log ? { log: 'true' } : {} } }))).timeline;
  };
  type Line = Awaited<ReturnType<typeof ask>>[number];
  let showsActivity = $state(false);
  let lines = $state.raw<Line[]>([]);

  const pictures: Record<Line['what'], [IconName, string]> = {
    submitted: ['upload', ''],
    inspected: ['file', ''],
    asked: ['mail', ''],
    approved: ['checked', 'good'],
    denied: ['denied', ''],
    authorized: ['checked', 'good'],
    signed: ['sign', 'good'],
    failed: ['denied', ''],
    canceled: ['stop', ''],
    expired: ['clock', ''],
  };

  // Show the known events first, then load their positions in the audit log.
  $effect(() => {
    const asked = request;
    void ask(false)
      .then((known) => {
        if (asked !== request) return null;
        lines = known;
        return ask(true);
      })
      .then((logged) => {
        if (logged && asked === request) lines = logged;
      })
      .catch(() => {}); // the next change retries
  });
  const next = $derived.by(() => {
    const left = missing(request.approvals);
    if (request.isFinalStatus || lines.length === 0) return [];
    if (request.status === 'WaitingForApproval') return [t.request.nextApproval(left), t.request.nextSigned];
    return [request.queue?.etaSeconds ? t.request.nextSignedIn(about(request.queue.etaSeconds)) : t.request.nextSigned];
  });
</script>

<section class="card" aria-labelledby="past">
  <div class="head">
    <h2 id="past">{t.request.past}</h2>
    <p class="small soft">{t.request.pastText}</p>
  </div>
  <ol class="steps">
    {#each lines as line, i (i)}
      {@const [icon, tone] = pictures[line.what]}
      <li class={tone}>
        <Icon name={icon} />
        <div>
          <span><Say text={t.request.events[line.what] ?? line.what} who={{ user: line.by }} /></span>
          <p class="small">{when(line.at)}{#if line.logIndex !== undefined}&nbsp;· {t.request.log(count(line.logIndex))}{/if}</p>
        </div>
      </li>
    {/each}
    {#each next as text (text)}<li class="next"><Icon name="next" /> <div>{text}</div></li>{/each}
  </ol>
  <details class="more" bind:open={showsActivity}>
    <summary><Icon name="chevron" /> {t.activity.ofRequest}</summary>
    {#if showsActivity}<EntityActivity me={{ organizationId }} kind="SigningRequests" id={request.signingRequestId} revision={request.status} embedded />{/if}
  </details>
</section>
