<!-- Lists signing requests with their status. The filters are kept in the URL.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, tick } from 'svelte';
  import { api, got, pathOf, words, type Policy, type Project, type Row } from '../lib/client.ts';
  import { MOST, csv, download, whole, type Cell } from '../lib/csv.ts';
  import type { Intent } from '../lib/decide.ts';
  import { shortZone, size, when } from '../lib/format.ts';
  import { addressWith, apiQuery } from '../lib/filters.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { onNews, type News } from '../lib/live.svelte.ts';
  import { go, settled } from '../lib/router.svelte.ts';
  import { approved, asksMe, standing } from '../lib/standing.ts';
  import { brief, visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Filter from '../parts/Filter.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Question from '../parts/Question.svelte';
  import State from '../parts/State.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';
  import { userLabel } from '../lib/user.ts';
  import UserName from '../parts/UserName.svelte';

  let { me, place }: PageProps = $props();

  // --- filters ---
  const organization = $derived({ organizationId: me.organizationId });
  const query = $derived(place.query);
  /** Set by the link on a certificate's page. */
  const certificate = $derived(query.get('certificateSlug') ?? '');
  const special = $derived(query.has('waitsFor') || query.has('stuck'));
  const filtered = $derived([...query.keys()].length > 0);
  const searched = $derived(query.get('q') ?? query.get('sha256') ?? query.get('fileName') ?? '');

  const page = (cursor = '') => got(api.GET('/Api/v1/{organizationId}/SigningRequests', { params: { path: organization, query: { ...apiQuery(query), ...(cursor && { cursor }) } } }));
  const choose = (name: string, value: string, replace = false) => go(addressWith(query, name, value), replace);
  let typing = 0;
  function search(event: Event & { currentTarget: HTMLInputElement }) {
    const text = event.currentTarget.value;
    clearTimeout(typing);
    typing = window.setTimeout(() => choose('q', text, true), 350);
  }
  onDestroy(() => clearTimeout(typing));
  const reversed = $derived(query.has('from') && query.has('to') && (query.get('from') ?? '') > (query.get('to') ?? ''));

  // --- results ---
  interface Found {
    rows: Row[];
    next: string;
  }
  let found = $state.raw<Found | null>(null);
  let trouble = $state.raw<unknown>(null);
  let busy = $state(false);
  let indexing = $state(false);
  let projects = $state.raw<Project[]>([]);
  let policies = $state.raw<Policy[]>([]);
  let shown = '';

  async function load(key: string) {
    if (shown !== key) found = recall<Found>(`requests ${key}`);
    shown = key;
    trouble = null;
    const here = place;
    try {
      const first = await page();
      if (shown !== key) return;
      indexing = first.indexing ?? false;
      // Keep the older rows that the user has already loaded.
      const old = found?.rows ?? [];
      const last = first.signingRequests.at(-1);
      const at = old.findIndex((r) => r.signingRequestId === last?.signingRequestId);
      set(at >= 0 && found ? { rows: [...first.signingRequests, ...old.slice(at + 1)], next: found.next } : { rows: first.signingRequests, next: first.next ?? '' });
      await tick();
      settled(here);
    } catch (cause) {
      trouble = cause;
    }
  }
  function set(now: Found) {
    found = now;
    keep(`requests ${shown}`, now);
  }
  $effect(() => void load(query.toString()));

  async function older() {
    if (busy || !found?.next) return;
    busy = true;
    try {
      const more = await page(found.next);
      set({ rows: [...found.rows, ...more.signingRequests], next: more.next ?? '' });
    } catch (cause) {
      trouble = cause;
    }
    busy = false;
  }

  onNews((news: News[] | null) => {
    const known = new Set(found?.rows.map((r) => r.signingRequestId));
    if (news === null || special || scrollY < innerHeight || news.some((n) => known.has(n.signingRequestId))) void load(shown);
  });
  $effect(() => {
    const params = { params: { path: { organizationId: me.organizationId } } };
    // If these calls fail, the page offers fewer filters.
    void got(api.GET('/Api/v1/{organizationId}/Projects', params)).then((a) => (projects = a.projects), () => {});
    void got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params)).then((a) => (policies = a.signingPolicies), () => {});
  });
  const senders = $derived([...new Map(policies.flatMap((p) => p.submitters).map((s) => [s.slug, s])).values()].filter((s) => s.userId !== me.userId));
  const ofProject = $derived(policies.filter((p) => !query.get('projectSlug') || p.projectSlug === query.get('projectSlug')));

  // --- columns ---
  interface Column {
    key: string;
    head: string;
    /** Programs read the export, so its headers do not follow the labels of the page. */
    csvHeader: string;
    text: (r: Row) => string;
    value?: (r: Row) => Cell;
    /** 'when' cells do not wrap. */
    is?: 'when' | 'mono';
  }
  const zone = shortZone();
  const columns: Column[] = [
    { key: 'project', csvHeader: 'Project', head: t.requests.project, text: (r) => r.projectName ?? '' },
    { key: 'policy', csvHeader: 'Policy', head: t.requests.policy, text: (r) => r.signingPolicyName ?? '' },
    { key: 'by', csvHeader: 'Sent by', head: t.requests.by, text: (r) => userLabel(r.submitter) },
    { key: 'approvals', csvHeader: 'Approvals', is: 'when', head: t.requests.approvals, text: (r) => (r.approvals && r.approvals.required > 0 ? `${approved(r.approvals)} / ${r.approvals.required}` : '') },
    { key: 'size', csvHeader: 'Size', is: 'when', head: t.requests.size, text: (r) => size(r.size), value: (r) => r.size ?? '' },
    { key: 'sent', csvHeader: 'Sent', is: 'when', head: t.requests.sent(zone), text: (r) => when(r.submittedAt), value: (r) => new Date(r.submittedAt) },
    { key: 'ended', csvHeader: 'Ended', is: 'when', head: t.requests.finished(zone), text: (r) => when(r.finishedAt), value: (r) => new Date(r.finishedAt ?? '') },
    { key: 'sha256', csvHeader: 'SHA-256', is: 'mono', head: t.requests.sha256, text: (r) => r.sha256 ?? '' },
  ];
  /** The export has these after the URL, so that its earlier columns keep their positions. */
  const signatureColumns: Column[] = [
    { key: 'approvers', csvHeader: 'Approvers', head: t.dashboard.search.approvers, text: (r) => (r.approvals?.given ?? []).filter((g) => g.decision === 'approve').map(userLabel).join('; ') },
    { key: 'certificate', csvHeader: 'Certificate', head: t.requests.certificate, text: (r) => r.certificateName ?? r.certificateSlug ?? '' },
    { key: 'signedSha256', csvHeader: 'Signed SHA-256', is: 'mono', head: t.dashboard.search.signedSha256, text: (r) => r.signedSha256 ?? '' },
  ];
  const allColumns = [...columns, ...signatureColumns];
  const STORED = 'countersign-columns';
  let chosen = $state<string[]>(storedColumns());
  const visibleColumns = $derived(allColumns.filter((c) => chosen.includes(c.key)));

  function storedColumns(): string[] {
    try {
      const stored: unknown = JSON.parse(localStorage.getItem(STORED) ?? 'null');
      if (Array.isArray(stored)) return stored.filter((key) => typeof key === 'string');
    } catch {
      // Storage may be disabled or hold invalid data.
    }
    return ['policy', 'by', 'sent'];
  }
  function storeColumns() {
    try {
      localStorage.setItem(STORED, JSON.stringify(chosen));
    } catch {
      // The next visit then shows the default columns.
    }
  }

  // --- CSV export ---
  let written = $state(0);
  let note = $state('');

  async function writeCsv() {
    if (written > 0) return;
    note = '';
    try {
      const { rows, more } = await whole((cursor) => page(cursor).then((a) => ({ rows: a.signingRequests, next: a.next })), (read) => (written = read));
      const heads = ['File', 'State', ...columns.map((c) => c.csvHeader), 'URL', ...signatureColumns.map((c) => c.csvHeader)];
      download(csv([heads, ...rows.map((r) => [r.fileName ?? '', standing(r, '').word, ...columns.map((c) => (c.value ?? c.text)(r)), r.webLink, ...signatureColumns.map((c) => c.text(r))])]), 'signing-requests.csv');
      if (more) note = t.requests.csvMost(MOST);
    } catch (cause) {
      note = words(cause);
    }
    written = 0;
  }

  // --- bulk decisions ---
  let picked = $state<string[]>([]);
  let question = $state<Question>();
  let said = $state('');
  const byCode = (r: Row) => /email-token|passkey/.test(policies.find((p) => p.signingPolicyId === r.signingPolicyId)?.assurance ?? 'email-token');
  const pickedRows = $derived((found?.rows ?? []).filter((r) => picked.includes(r.signingRequestId) && asksMe(r, me.userId)));
  const ask = (intent: Intent) => question?.ask(intent, pickedRows);
  function decided(words: string) {
    said = words;
    picked = [];
    void load(shown);
  }

  const tabs = [
    { to: '/requests', text: t.requests.tabAll, is: () => !filtered },
    { to: '/requests?waitsFor=me', text: t.requests.tabMe, is: () => query.has('waitsFor') },
    { to: '/requests?submitter=me', text: t.requests.tabMine, is: () => query.get('submitter') === 'me' },
    { to: '/requests?stuck=true', text: t.requests.tabStuck, is: () => query.has('stuck') },
  ];
</script>

<svelte:head><title>{t.title(t.requests.title)}</title></svelte:head>

<div class="lead with-actions">
  <div><h1>{t.requests.title}</h1></div>
  <div class="actions">
    <button class="roomy-only" popovertarget="columns"><Icon name="columns" /> {t.requests.columns}</button>
    <fieldset class="card popped" id="columns" popover>
      <legend class="visually-hidden">{t.requests.columns}</legend>
      {#each allColumns as c (c.key)}
        <label class="field inline"><input type="checkbox" value={c.key} bind:group={chosen} onchange={storeColumns} /> {c.head}</label>
      {/each}
    </fieldset>
    <button onclick={writeCsv} aria-disabled={written > 0}><Icon name="download" /> {written > 0 ? t.requests.csvBusy(written) : t.requests.csv}</button>
  </div>
</div>
{#if note}<p class="notice wait" role="status">{note}</p>{/if}
{#if said}<p class="notice good" role="status">{said}</p>{/if}

<nav class="tabs" aria-label={t.requests.quick}>
  {#each tabs as tab (tab.to)}<a href={tab.to} aria-current={tab.is() ? 'page' : undefined}>{tab.text}</a>{/each}
</nav>

<form class="filters stacked" role="search" onsubmit={(e) => e.preventDefault()}>
  <div class="field search">
    <label for="q">{t.dashboard.search.label}</label>
    <input id="q" type="search" autocomplete="off" spellcheck="false" maxlength="255" placeholder={t.dashboard.search.placeholder} value={searched} oninput={search} />
  </div>
  <details class="fold" open={innerWidth >= 768}>
    <summary><Icon name="chevron" /> {t.requests.filters}</summary>
    <div>
      <Filter name="projectSlug" label={t.requests.project} any={t.requests.anyProject} options={projects.map((p) => ({ value: p.projectSlug, text: p.projectName }))} {query} {choose} />
      <Filter name="signingPolicySlug" label={t.requests.policy} any={t.requests.anyPolicy} options={[...new Map(ofProject.map((p) => [p.signingPolicySlug, { value: p.signingPolicySlug, text: p.signingPolicyName }])).values()]} {query} {choose} />
      {#if certificate}<Filter name="certificateSlug" label={t.requests.certificate} any={t.requests.anyCertificate} options={[{ value: certificate, text: certificate }]} {query} {choose} />{/if}
      <Filter name="status" label={t.requests.state} any={t.requests.anyState} options={Object.entries(t.requests.stateNames).map(([value, text]) => ({ value, text }))} {query} {choose} />
      <Filter name="submitter" label={t.requests.by} any={t.requests.anybody} options={[{ value: 'me', text: t.request.you }, ...senders.map((s) => ({ value: s.slug, text: userLabel(s) }))]} {query} {choose} />
      <Filter name="days" label={t.requests.period} any={t.requests.periods[''] ?? ''} options={Object.entries(t.requests.periods).filter(([value]) => value !== '').map(([value, text]) => ({ value, text }))} {query} {choose} />
      {#each ['from', 'to'] as const as end (end)}
        <div class="field">
          <label for="filter-{end}">{t.dashboard.search[end]}</label>
          <input id="filter-{end}" type="date" max="9999-12-31" value={query.get(end) ?? ''} aria-invalid={reversed} onchange={(e) => choose(end, e.currentTarget.value, true)} />
        </div>
      {/each}
    </div>
  </details>
</form>
{#if reversed}<p class="problem" role="alert">{t.dashboard.search.reversed}</p>{/if}
{#if indexing}<p class="notice wait" role="status">{t.dashboard.search.indexing}</p>{/if}

{#if found === null}
  {#if trouble}<Trouble cause={trouble} again={() => load(shown)} />{:else}<Loading />{/if}
{:else if found.rows.length === 0}
  <Blank icon="requests" title={filtered ? t.requests.noneTitle : t.requests.emptyTitle} text={filtered ? t.requests.none : t.requests.empty}>
    {#if filtered}<div class="actions"><a class="button" href="/requests">{t.requests.all}</a></div>{/if}
  </Blank>
{:else}
  {#if trouble}<p class="notice bad" role="alert">{words(trouble)}</p>{/if}
  <section class="card sheet" aria-label={t.requests.found}>
    <table class="list">
      <thead>
        <tr>
          <th scope="col"><span class="visually-hidden">{t.requests.choose}</span></th>
          <th scope="col">{t.requests.file}</th>
          <th scope="col">{t.requests.state}</th>
          {#each visibleColumns as c (c.key)}<th scope="col">{c.head}</th>{/each}
        </tr>
      </thead>
      <tbody>
        {#each found.rows as r (r.signingRequestId)}
          {@const name = visible(r.fileName ?? r.signingRequestId)}
          <tr>
            <td class="pick">{#if asksMe(r, me.userId)}<input type="checkbox" value={r.signingRequestId} bind:group={picked} aria-label={t.requests.chooseOne(name)} />{/if}</td>
            <td class="first"><a class="name" href={pathOf(r.webLink)}><bdi>{name}</bdi></a> <span class="sub"><bdi>{visible(r.projectName)}</bdi> · <span class="mono" translate="no">{r.signingRequestId.slice(0, 8)}</span></span>{#if r.description}<span class="sub"><bdi>{brief(r.description.replace(/\s+/g, ' '))}</bdi></span>{/if}</td>
            <td class="row"><State request={r} userId={me.userId} more /></td>
            {#each visibleColumns as c (c.key)}<td class={c.is}>{#if c.key === 'by'}<UserName user={r.submitter} />{:else}<bdi>{visible(c.text(r))}</bdi>{/if}</td>{/each}
          </tr>
        {/each}
      </tbody>
    </table>
    {#if pickedRows.length > 0}
      <div class="selection actions" role="status">
        <strong>{t.requests.chosen(pickedRows.length)}</strong>
        {#if pickedRows.some(byCode)}<span class="small soft">{t.requests.withCode}</span>{:else}<button class="approve" onclick={() => ask('Approve')}>{t.request.approve}</button>{/if}
        <button class="deny" onclick={() => ask('Deny')}>{t.request.deny}</button>
      </div>
    {/if}
  </section>
  <div class="lead with-actions">
    <p class="small soft">{t.requests.shown(found.rows.length)}</p>
    {#if found.next}<button onclick={older} aria-disabled={busy}>{t.requests.older}</button>{/if}
  </div>
{/if}
<Question bind:this={question} {me} ondone={decided} />
