<!-- Shows the activity of one user, certificate, project, signing policy or request, with filters and export.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { dateRange, loadPage, type AuditEvent, type Selection } from '../../lib/activity.ts';
  import { words, type Me } from '../../lib/client.ts';
  import { when } from '../../lib/format.ts';
  import { t } from '../../texts/index.ts';
  import DateField from './DateField.svelte';
  import Entry from './Entry.svelte';
  import ExportButtons from './ExportButtons.svelte';

  const OF_REQUESTS = ['requests', 'decisions', 'downloads'];
  /** The types of entries that each kind of entity can have. */
  const TYPES = {
    Users: ['changes', 'sign-ins', 'accounts', 'keys', ...OF_REQUESTS],
    Certificates: ['changes', 'keys', ...OF_REQUESTS],
    Projects: ['changes', ...OF_REQUESTS],
    SigningPolicies: ['changes', ...OF_REQUESTS],
    SigningRequests: OF_REQUESTS,
  };
  const [FIRST, MORE] = [10, 50];

  interface Props {
    me: Pick<Me, 'organizationId'>;
    /** The name in the API's routes. */
    kind: keyof typeof TYPES;
    id: string;
    /** The list is loaded again when this value changes. */
    revision?: unknown;
    /** Omits the card's border and heading, for use inside another card. */
    embedded?: boolean;
  }
  let { me, kind, id, revision, embedded = false }: Props = $props();
  const uid = $props.id();
  let type = $state('');
  let from = $state('');
  let to = $state('');
  const selection = $derived<Selection>({ entity: id, ...(type && { type }), ...dateRange(from, to) });

  let events = $state.raw<AuditEvent[] | null>(null);
  let next = $state('');
  let failure = $state('');
  let busy = $state(false);
  let latest = 0;

  async function load(selected: Selection, cursor = '') {
    const mine = ++latest;
    busy = true;
    failure = '';
    try {
      const page = await loadPage(me.organizationId, selected, { cursor, limit: cursor ? MORE : FIRST, log: true });
      if (mine !== latest) return;
      events = [...(cursor ? (events ?? []) : []), ...page.events];
      next = page.next ?? '';
    } catch (cause) {
      if (mine !== latest) return;
      failure = words(cause);
      if (!cursor) [events, next] = [null, ''];
    }
    busy = false;
  }
  $effect(() => {
    void revision;
    void load(selection);
  });
  /** Deleted entities have no page to link to. */
  const gone = $derived(new Set([id, ...(events ?? []).filter((e) => e.change?.change === 'removed').map((e) => e.change?.id)]));
</script>

<section class={['entity-activity', !embedded && 'card']} aria-label={t.activity.title}>
  <div class="activity-head">
    {#if !embedded}<h2>{t.activity.title}</h2>{/if}
    <ExportButtons organizationId={me.organizationId} {selection} />
  </div>
  <div class="activity-filters">
    <div class="field">
      <label for="{uid}-type">{t.activity.type}</label>
      <select id="{uid}-type" bind:value={type}>
        <option value="">{t.activity.allTypes}</option>
        {#each TYPES[kind] as value (value)}<option {value}>{t.activity.types[value]}</option>{/each}
      </select>
    </div>
    <DateField label={t.activity.from} value={from} onchoose={(day) => (from = day)} />
    <DateField label={t.activity.to} value={to} onchoose={(day) => (to = day)} />
  </div>
  {#if failure}
    <p class="problem" role="alert">{failure}</p>
  {:else if events === null}
    <p class="small soft" aria-busy="true">{t.states.moment}</p>
  {:else if events.length === 0}
    <p class="soft">{next ? t.people.changes.moreToRead : t.activity.none}</p>
  {/if}
  {#if events?.length}
    <ol class="log">
      {#each events as event (event.eventId)}<Entry organizationId={me.organizationId} {event} time={when(event.at)} gone={gone.has(event.change?.id)} />{/each}
    </ol>
  {/if}
  {#if next}<div class="actions"><button class="quiet" aria-disabled={busy} onclick={() => busy || void load(selection, next)}>{t.people.changes.older}</button></div>{/if}
</section>
