<!-- Lists the webhooks that are notified when requests finish.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, words, type Me, type Project, type Schemas } from '../../lib/client.ts';
  import { atTime, list } from '../../lib/format.ts';
  import { manual } from '../../lib/manual.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import Deliveries from './Deliveries.svelte';
  import OneWebhook from './OneWebhook.svelte';
  import { changesOrganization } from '../../lib/may.ts';

  type Webhook = Schemas['Webhook'];
  /** 'named' is the slug of the webhook that the URL selects. */
  let { me, named }: { me: Me; named: string } = $props();
  const params = $derived({ params: { path: { organizationId: me.organizationId } } });
  const may = $derived(changesOrganization(me));
  let webhooks = $state.raw<Webhook[] | null>(null);
  let projects = $state.raw<Project[]>([]);
  /** The webhook whose form is open; '' for a new one. */
  let open = $state<string | null>(null);
  let trouble = $state('');
  let said = $state('');
  let failing = $state.raw<Schemas['FailingWebhooks']['webhooks']>([]);
  /** The slug of the webhook whose deliveries are shown. */
  let expanded = $state<string | null>(null);
  /** Counts test deliveries, so that the list of deliveries reloads after each. */
  let tests = $state(0);

  async function loadFailing() {
    // A gateway of an earlier version lacks this route, and the list is still useful without it.
    failing = await got(api.GET('/Api/v1/{organizationId}/FailingWebhooks', params)).then((a) => a.webhooks, () => failing);
  }

  async function sendTest(w: Webhook) {
    trouble = said = '';
    try {
      await got(api.POST('/Api/v1/{organizationId}/Webhooks/{entityId}/Test', { params: { path: { organizationId: me.organizationId, entityId: w.id } }, body: {} }));
    } catch (cause) {
      trouble = words(cause);
    }
    expanded = w.slug;
    tests++;
  }

  async function load() {
    trouble = '';
    try {
      await loadFailing();
      webhooks = (await got(api.GET('/Api/v1/{organizationId}/Webhooks', params))).webhooks;
    } catch (cause) {
      trouble = words(cause);
    }
  }
  onMount(async () => {
    // If this fails, a new webhook covers all projects and an existing one keeps its projects.
    projects = await got(api.GET('/Api/v1/{organizationId}/Projects', params)).then((a) => a.projects, () => []);
    await load();
    if (webhooks?.some((w) => w.slug === named)) open = expanded = named;
  });
  const show = (slug: string | null) => {
    open = slug;
    said = '';
  };
  async function leave(words: string) {
    open = null;
    said = words;
    await load();
  }
  const ends = (w: Webhook) => (w.statuses.length === 0 ? t.people.webhooks.allEnds : list(w.statuses.map((s) => t.people.webhooks.statusNames[s] ?? s)));
  const of = (w: Webhook) => (w.projects.length === 0 ? t.people.webhooks.allProjects : list(w.projects.map((slug) => projects.find((p) => p.projectSlug === slug)?.projectName ?? slug)));
</script>

<section class="card" aria-labelledby="webhooks">
  <div class="split">
    <div class="head">
      <h2 id="webhooks">{t.people.webhooks.title}</h2>
      <p class="small soft">{t.people.webhooks.text} <a href={manual('how-to/ci/webhooks')} target="_blank">{t.organizations.manual}</a></p>
    </div>
    {#if may && open !== ''}<button onclick={() => show('')}><Icon name="plus" /> {t.people.webhooks.add}</button>{/if}
  </div>
  {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
  {#if said}<p class="notice good" role="status">{said}</p>{/if}
  {#if webhooks}
    {@const taken = webhooks.map((w) => w.slug)}
    {#if open === ''}<OneWebhook {me} webhook={null} {taken} {projects} {may} onchange={load} onleave={leave} />{/if}
    <ul class="rows">
      {#each webhooks as w (w.id)}
        {@const failure = w.disabled ? undefined : failing.find((one) => one.webhookId === w.id)}
        {@const which = t.people.webhooks.changeWhat(visible(w.name))}
        <li id={w.slug}>
          <div class="split">
            <div class="row-title">
              <h3><bdi>{visible(w.name)}</bdi></h3>
              {#if failure}
                <span class="state badge bad"><Icon name="warn" /> {t.organizations.webhooks.failing}</span>
              {:else}
                <span class={['state badge', w.disabled ? 'none' : 'good']}><Icon name={w.disabled ? 'stop' : 'checked'} /> {w.disabled ? t.people.webhooks.off : t.people.webhooks.on}</span>
              {/if}
            </div>
            <div class="row-actions">
              {#if may}<button class="quiet" aria-expanded={expanded === w.slug} onclick={() => (expanded = expanded === w.slug ? null : w.slug)}>{t.organizations.webhooks.deliveries}<span class="visually-hidden">{which}</span></button>{/if}
              {#if may && !w.disabled}<button class="quiet" onclick={() => sendTest(w)}>{t.organizations.webhooks.test}<span class="visually-hidden">{which}</span></button>{/if}
              {#if open !== w.slug}<button class="quiet" onclick={() => show(w.slug)}>{t.people.webhooks.change}<span class="visually-hidden">{which}</span></button>{/if}
            </div>
          </div>
          {#if failure}<p class="small problem"><Say text={t.organizations.webhooks.lastFailed} time={atTime(failure.at)} answer={failure.answer ? ` (${t.people.webhooks.answer(failure.answer)})` : ''} /></p>{/if}
          <p class="small soft"><bdi>{visible(w.url)}</bdi></p>
          <p class="small soft"><Say text={t.people.webhooks.tells} what={ends(w)} projects={of(w)} /></p>
          {#if may && expanded === w.slug}{#key tests}<Deliveries {me} webhookId={w.id} onload={loadFailing} />{/key}{/if}
          {#if open === w.slug}<OneWebhook {me} webhook={w} {taken} {projects} {may} onchange={load} onleave={leave} />{/if}
        </li>
      {:else}<li class="small soft">{t.people.webhooks.none}</li>{/each}
    </ul>
  {/if}
</section>
