<!-- Shows the dashboard: the set-up checklist, everything that needs attention, the user's own requests, and statistics.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, onMount, tick } from 'svelte';
  import { api, got, pathOf, type Row, type Schemas } from '../lib/client.ts';
  import { atTime, left, since } from '../lib/format.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { onNews } from '../lib/live.svelte.ts';
  import { seesConfiguration } from '../lib/may.ts';
  import { go, settled } from '../lib/router.svelte.ts';
  import { loadDrafts } from '../lib/setup/drafts.ts';
  import { byCause } from '../lib/standing.ts';
  import { visible, visibleLines } from '../lib/text.js';
  import Checklist from '../parts/dashboard/Checklist.svelte';
  import Expiring from '../parts/dashboard/Expiring.svelte';
  import Statistics from '../parts/dashboard/Statistics.svelte';
  import Summary from '../parts/dashboard/Summary.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Drafts from '../parts/people/Drafts.svelte';
  import Say from '../parts/Say.svelte';
  import Signs from '../parts/Signs.svelte';
  import Since from '../parts/Since.svelte';
  import State from '../parts/State.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  interface Shown {
    waiting: Row[];
    mine: Row[];
    stuck: Row[];
    /** null if the call failed. */
    dashboard: Schemas['Dashboard'] | null;
    drafts: number | null;
  }
  const MOST = 100;
  const LOOKED_INTO = 10;
  /** The statistics include a finished request after this time. */
  const STATISTICS_LAG_MS = 5_000;
  const days = $derived([7, 90].find((n) => n === Number(place.query.get('days'))) ?? 30);
  let shown = $state.raw<Shown | null>(recall<Shown>('home'));
  let trouble = $state.raw<unknown>(null);

  const list = async (query: { waitsFor?: 'me'; submitter?: string; stuck?: 'true'; limit?: number }) =>
    (await got(api.GET('/Api/v1/{organizationId}/SigningRequests', { params: { path: { organizationId: me.organizationId }, query } }))).signingRequests;

  // Approvers can still work while these figures are unavailable.
  const loadDashboard = () => got(api.GET('/Api/v1/{organizationId}/Dashboard', { params: { path: { organizationId: me.organizationId }, query: { days } } })).catch(() => null);
  const countDrafts = async () => (seesConfiguration(me) ? loadDrafts(me).then((all) => all.length, () => null) : null);

  let latest = 0;
  async function load() {
    const call = ++latest;
    const here = place;
    try {
      const [waiting, mine, stuck, dashboard, drafts] = await Promise.all([list({ waitsFor: 'me' }), list({ submitter: 'me', limit: 5 }), list({ stuck: 'true' }), loadDashboard(), countDrafts()]);
      if (call !== latest && shown !== null) return;
      shown = { waiting, mine, stuck, dashboard, drafts };
      keep('home', shown);
      trouble = null;
      await tick();
      settled(here);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);
  let reload = 0;
  onNews(() => {
    void load();
    clearTimeout(reload);
    reload = window.setTimeout(load, STATISTICS_LAG_MS);
  });
  onDestroy(() => clearTimeout(reload));

  async function choosePeriod(n: number) {
    go(`/?days=${n}`, true);
    await tick();
    await load();
  }

  /** The blocked requests, grouped by cause. */
  const causes = $derived(byCause(shown?.stuck ?? []));
  const denial = (r: Row) => r.approvals?.given.find((g) => g.decision === 'deny');
</script>

<svelte:head><title>{t.title(t.home.title)}</title></svelte:head>

{#snippet file(r: Row)}<a class="name" href={pathOf(r.webLink)}><bdi>{visible(r.fileName ?? r.signingRequestId)}</bdi></a>{/snippet}

{#if shown === null}
  <h1 class="visually-hidden">{t.home.title}</h1>
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else}
  {@const dashboard = shown.dashboard}
  <!-- An organization that is still being set up has no figures worth showing. -->
  {@const statistics = dashboard?.setup?.signingPolicy === false && !dashboard.setup.signature ? undefined : dashboard?.statistics}
  <div class="lead">
    <h1>{t.home.title}</h1>
    {#if shown.waiting.length > 0}
      <p>{t.home.waiting(shown.waiting.length, shown.waiting.length === MOST)}. <Say text={t.home.first(shown.waiting.length)} time={atTime(shown.waiting[0]?.decideUntil)} /></p>
    {:else}
      <p class="soft">{t.home.none}</p>
    {/if}
  </div>
  {#if dashboard?.setup}<Checklist {me} setup={dashboard.setup} />{/if}
  {#if me.account?.password && !me.account.secondFactor}
    <div class="notice wait">
      <h2>{t.home.factorTitle}</h2>
      <p class="small"><a href="/profile#authenticator">{t.home.factor}</a>. {t.home.factorWhy}</p>
    </div>
  {/if}

  {#if dashboard && statistics}<Summary pending={dashboard.pendingApprovals} drafts={shown.drafts} {statistics} />{/if}

  {#if shown.waiting.length > 0}
    <section class="card" aria-labelledby="waiting">
      <h2 id="waiting">{t.home.waitingHeading}</h2>
      <ul class="rows">
        {#each shown.waiting as r, i (r.signingRequestId)}
          {@const time = left(r.decideUntil)}
          <li class="wide">
            <div class="head">
              {@render file(r)}
              <p class="small soft"><Say text={t.home.asked} project={r.projectName ?? ''} who={{ user: r.submitter }} policy={{ strong: r.signingPolicyName ?? '' }} /></p>
              <p class="small">
                {#if i < LOOKED_INTO}<Since organizationId={me.organizationId} requestId={r.signingRequestId} />{/if}
                {#if time.short}<span class="state wait"><Icon name="clock" /> {time.words}</span>{:else}{time.words}{/if}
              </p>
            </div>
            {#if r.approvals}<Signs approvals={r.approvals} {me} />{/if}
            <a class="button" href={pathOf(r.webLink)}>{t.home.review}<span class="visually-hidden">{` ${visible(r.fileName)}`}</span></a>
          </li>
        {/each}
      </ul>
    </section>
  {/if}

  {#if shown.drafts}<Drafts {me} />{/if}

  <div class="columns dashboard">
    {#if shown.mine.length > 0}
      <section class="card" aria-labelledby="recent">
        <div class="split">
          <h2 id="recent">{t.home.recent}</h2>
          <a class="small" href="/requests?submitter=me">{t.home.all}</a>
        </div>
        <ul class="rows">
          {#each shown.mine as r (r.signingRequestId)}
            {@const no = denial(r)}
            <li>
              <div class="split">{@render file(r)} <State request={r} userId={me.userId} /></div>
              <p class="small soft">
                <Say text={t.home.sent} policy={r.signingPolicyName ?? ''} time={atTime(r.submittedAt)} />
                {#if no?.comment}<bdi>{visible(no.name)}</bdi>: <bdi class="pre">“{visibleLines(no.comment)}”</bdi>{:else if r.failure && r.status === 'Failed'}{visible(r.failure.message)}{/if}
              </p>
            </li>
          {/each}
        </ul>
      </section>
    {:else}
      <section class="card" aria-labelledby="recent">
        <h2 id="recent">{t.home.recent}</h2>
        <p class="soft">{t.home.noRecent}</p>
      </section>
    {/if}

    {#if causes.length > 0}
      <section class="card" aria-labelledby="stuck">
        <div class="head">
          <h2 id="stuck">{t.home.stuck}</h2>
          <p class="small soft">{t.home.stuckText}</p>
        </div>
        <ul class="rows">
          {#each causes as [why, files] (why)}
            {@const first = files[0]}
            <li>
              <div class="split">
                <h3>{t.home.stuckFiles(files.length, files.length === MOST)}</h3>
                <span class="state wait"><Icon name="clock" /> {since(first?.waiting?.since ?? first?.submittedAt)}</span>
              </div>
              <p class="small">{visible(why)}</p>
              <p class="small"><a href={files.length === 1 && first ? pathOf(first.webLink) : '/requests?stuck=true'}>{t.home.see(files.length)}</a></p>
            </li>
          {/each}
        </ul>
      </section>
    {/if}

    {#if dashboard && (statistics || dashboard.expiringCertificates.length > 0)}<Expiring {me} certificates={dashboard.expiringCertificates} />{/if}
  </div>

  {#if statistics}
    <Statistics {statistics} {days} choose={choosePeriod} />
  {:else if dashboard === null}
    <p class="notice" role="status">{t.dashboard.unavailable}</p>
  {/if}
{/if}
