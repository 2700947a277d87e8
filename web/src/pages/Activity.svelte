<!-- Shows the organization's activity. The filters are kept in the URL.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import { dateRange, firstOfLastDays, loadPage, type AuditEvent, type Selection } from '../lib/activity.ts';
  import { Refusal, api, got, words } from '../lib/client.ts';
  import { clockOf, dayOf } from '../lib/format.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { manual } from '../lib/manual.ts';
  import { go, settled } from '../lib/router.svelte.ts';
  import Blank from '../parts/Blank.svelte';
  import Filter from '../parts/Filter.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import DateField from '../parts/activity/DateField.svelte';
  import Entry from '../parts/activity/Entry.svelte';
  import ExportButtons from '../parts/activity/ExportButtons.svelte';
  import LogStatus from '../parts/activity/LogStatus.svelte';
  import { addressWith } from '../parts/people/address.ts';
  import Drafts from '../parts/people/Drafts.svelte';
  import NoPermission from '../parts/people/NoPermission.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';
  import { userLabel } from '../lib/user.ts';

  let { me, place }: PageProps = $props();
  const organization = $derived({ organizationId: me.organizationId });
  const query = $derived(place.query);
  const filtered = $derived([...query.keys()].length > 0);

  // --- filters ---
  const selection = $derived.by((): Selection => {
    const [user, kind, type, days] = [query.get('user'), query.get('kind'), query.get('type'), Number(query.get('days'))];
    const from = query.get('from') ?? (days >= 1 ? firstOfLastDays(days) : '');
    return { ...(user && { user }), ...(kind && { kind }), ...(type && { type }), ...dateRange(from, query.get('to') ?? '') };
  });
  const page = (cursor = '') => loadPage(me.organizationId, selection, { cursor, limit: 50, log: true });

  /** Choosing a filter clears those that would contradict it. */
  const REPLACES: Record<string, string[]> = { days: ['from', 'to'], from: ['days'], to: ['days'], type: ['kind'], kind: ['type'] };
  function choose(name: string, value: string) {
    const others = [...query].filter(([other]) => !REPLACES[name]?.includes(other));
    go(addressWith('/activity', new URLSearchParams(others), name, value));
  }

  // --- results ---
  interface Found {
    events: AuditEvent[];
    next: string;
  }
  let found = $state.raw<Found | null>(null);
  let trouble = $state.raw<unknown>(null);
  let busy = $state(false);
  let shown = '';

  function set(now: Found) {
    found = now;
    keep(`audit events ${shown}`, now);
  }
  async function load(key: string) {
    if (shown !== key) found = recall<Found>(`audit events ${key}`);
    shown = key;
    trouble = null;
    const here = place;
    try {
      const first = await page();
      if (shown !== key) return;
      // Keep the older entries that the user has already loaded.
      const old = found?.events ?? [];
      const at = old.findIndex((e) => e.eventId === first.events.at(-1)?.eventId);
      set(at >= 0 && found ? { events: [...first.events, ...old.slice(at + 1)], next: found.next } : { events: first.events, next: first.next ?? '' });
      await tick();
      settled(here);
    } catch (cause) {
      if (shown === key) trouble = cause;
    }
  }
  $effect(() => void load(query.toString()));

  async function older() {
    if (busy || !found?.next) return;
    busy = true;
    const key = shown;
    try {
      const more = await page(found.next);
      if (key === shown) set({ events: [...found.events, ...more.events], next: more.next ?? '' });
    } catch (cause) {
      trouble = cause;
    }
    busy = false;
  }

  const days = $derived.by(() => {
    const all: { day: string; events: AuditEvent[] }[] = [];
    for (const event of found?.events ?? []) {
      const day = dayOf(event.at);
      if (all.at(-1)?.day !== day) all.push({ day, events: [] });
      all.at(-1)?.events.push(event);
    }
    return all;
  });
  /** The newest change of each entity shows whether it still has a page. */
  const newest = $derived(new Map((found?.events ?? []).flatMap((e) => (e.change ? [[e.change.id, e.change.change] as const] : [])).reverse()));

  let users = $state.raw<{ slug: string; name: string }[]>([]);
  onMount(async () => {
    const params = { params: { path: organization } };
    // Some users may see changes but not list users. They get the known submitters, or no users.
    users = await got(api.GET('/Api/v1/{organizationId}/Users', params)).then(
      (a) => a.users.map((u) => ({ slug: u.slug, name: userLabel(u) })),
      () => got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params)).then((a) => [...new Map(a.signingPolicies.flatMap((p) => p.submitters).map((s) => [s.slug, s])).values()], () => []),
    );
  });
  const chosenUser = $derived(query.get('user') ?? '');
  const whose = $derived(chosenUser === '' || users.some((u) => u.slug === chosenUser) ? users : [...users, { slug: chosenUser, name: chosenUser }]);
</script>

<svelte:head><title>{t.title(t.people.activity)}</title></svelte:head>

{#if trouble instanceof Refusal && trouble.status === 403}
  <div class="lead"><h1>{t.people.activity}</h1></div>
  <NoPermission {me} title={t.people.closed.activity} />
{:else}
  <div class="lead with-actions">
    <div>
      <h1>{t.people.activity}</h1>
      <p class="soft">{t.people.changes.lead} <a href={manual('how-to/admin/activity')}>{t.activity.help}</a></p>
    </div>
    <ExportButtons organizationId={me.organizationId} {selection} />
  </div>

  <LogStatus organizationId={me.organizationId} />
  <Drafts {me} />
  <form class="filters plain" role="search" onsubmit={(e) => e.preventDefault()}>
    <details class="fold" open={innerWidth >= 768}>
      <summary><Icon name="chevron" /> {t.people.changes.filters}</summary>
      <div>
        <Filter name="type" label={t.activity.type} any={t.activity.allTypes} options={Object.entries(t.activity.types).map(([value, text]) => ({ value, text }))} {query} {choose} />
        <Filter name="kind" label={t.people.changes.what} any={t.people.changes.everything} options={Object.entries(t.people.changes.kinds).map(([value, text]) => ({ value, text }))} {query} {choose} />
        <Filter name="user" label={t.people.changes.who} any={t.people.changes.anybody} options={whose.map((u) => ({ value: u.slug, text: u.name }))} {query} {choose} />
        <Filter name="days" label={t.people.changes.period} any={t.people.changes.periods[''] ?? ''} options={Object.entries(t.people.changes.periods).filter(([value]) => value !== '').map(([value, text]) => ({ value, text }))} {query} {choose} />
        <DateField label={t.activity.from} value={query.get('from') ?? ''} onchoose={(day) => choose('from', day)} />
        <DateField label={t.activity.to} value={query.get('to') ?? ''} onchoose={(day) => choose('to', day)} />
      </div>
    </details>
  </form>

  {#if found === null}
    {#if trouble}<Trouble cause={trouble} again={() => load(shown)} />{:else}<Loading />{/if}
  {:else}
    {#if trouble}<p class="notice bad" role="alert">{words(trouble)}</p>{/if}
    {#each days as { day, events } (day)}
      <section class="card" aria-label={day}>
        <h2>{day}</h2>
        <ol class="log">
          {#each events as event (event.eventId)}
            <Entry organizationId={me.organizationId} {event} time={clockOf(event.at)} gone={newest.get(event.change?.id ?? '') === 'removed'} />
          {/each}
        </ol>
      </section>
    {:else}
      <Blank icon="activity" title={t.people.changes.noneTitle} text={found.next ? t.people.changes.moreToRead : t.people.changes.none}>
        {#if filtered}<div class="actions"><a class="button" href="/activity">{t.people.changes.all}</a></div>{/if}
      </Blank>
    {/each}
    <div class="lead with-actions">
      <p class="small soft">{#if found.events.length > 0}{t.people.changes.shown(found.events.length)}{/if}</p>
      {#if found.next}<button onclick={older} aria-disabled={busy}>{t.people.changes.older}</button>{/if}
    </div>
  {/if}
{/if}
