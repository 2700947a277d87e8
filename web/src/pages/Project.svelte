<!-- Shows how a project's files are signed and who controls that.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { Refusal, api, got, pathOf, type Policy, type Project, type Row, type Schemas } from '../lib/client.ts';
  import { date, list } from '../lib/format.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { go, settled } from '../lib/router.svelte.ts';
  import { draftsOf, loadDrafts, type Draft } from '../lib/setup/drafts.ts';
  import { changesContents, changesPolicies, changesProjects, stops } from '../lib/may.ts';
  import { loadNames, type Names } from '../lib/setup/names.ts';
  import { approvalsInWords } from '../lib/setup/policy.ts';
  import { ifMatch } from '../lib/form.svelte.ts';
  import { stopPage, stopPageOf } from '../lib/stops.ts';
  import { visible, webLink } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import EntityActivity from '../parts/activity/EntityActivity.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Stopped from '../parts/Stopped.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Access from '../parts/setup/Access.svelte';
  import About from '../parts/setup/About.svelte';
  import PolicyStatus from '../parts/setup/PolicyStatus.svelte';
  import Remove from '../parts/setup/Remove.svelte';
  import Waiting from '../parts/setup/Waiting.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';
  import { userLabel } from '../lib/user.ts';

  let { me, place }: PageProps = $props();
  const slug = $derived(place.parts['project'] ?? '');
  const path = $derived({ organizationId: me.organizationId });
  const MOST = 5;
  const columns = t.projects.columns;

  interface Shown {
    project: Project;
    /** The project with its access lists, or null for users who only submit or approve. */
    entity: Schemas['Project'] | null;
    names: Names;
    policies: Policy[];
    drafts: Draft[];
    releases: Row[];
    waiting: Row[];
  }
  let shown = $state.raw<Shown | null>(untrack(() => recall<Shown>(`project ${slug}`)));
  let missing = $state(false);
  let trouble = $state.raw<unknown>(null);

  const requests = async (query: { status?: string; waitsFor?: 'me'; limit?: number }) =>
    (await got(api.GET('/Api/v1/{organizationId}/SigningRequests', { params: { path, query: { ...query, projectSlug: slug } } }))).signingRequests;
  const whole = (entityId: string) =>
    got(api.GET('/Api/v1/{organizationId}/Projects/{entityId}', { params: { path: { ...path, entityId } } })).catch((cause: unknown) => {
      if (cause instanceof Refusal && cause.status === 403) return null;
      throw cause;
    });

  async function load() {
    trouble = null;
    const here = place;
    try {
      const { projects } = await got(api.GET('/Api/v1/{organizationId}/Projects', { params: { path } }));
      const project = projects.find((p) => p.projectSlug === slug.toLowerCase());
      missing = !project;
      if (!project) return;
      const [entity, names, { signingPolicies: policies }, drafts, releases, waiting] = await Promise.all([
        whole(project.projectId),
        loadNames(me),
        got(api.GET('/Api/v1/{organizationId}/SigningPolicies', { params: { path, query: { projectSlug: slug } } })),
        loadDrafts(me),
        requests({ status: 'Completed', limit: MOST }),
        requests({ waitsFor: 'me' }),
      ]);
      shown = { project, entity, names, policies, releases, drafts: draftsOf(drafts, project.projectSlug), waiting: waiting.filter((r) => r.projectSlug === project.projectSlug) };
      keep(`project ${slug}`, shown);
      settled(here);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  async function remove() {
    if (!shown?.entity) return;
    const { id, revision } = shown.entity;
    await got(api.DELETE('/Api/v1/{organizationId}/Projects/{entityId}', { params: { path: { ...path, entityId: id }, header: ifMatch(revision) } }));
    keep('projects', null);
    keep(`project ${slug}`, null);
    go('/projects');
  }

  const approvers = (r: Row) => (r.approvals?.given ?? []).filter((g) => g.decision === 'approve').map(userLabel);
  /** Whether the freeze covers all signing policies of the project. */
  const isWhole = (p: Policy) => p.frozen?.kind === 'project' || p.frozen?.kind === 'organization';
  const waits = (all: Draft[], p: Policy) => all.some((d) => d.entities.some((e) => e.id === p.signingPolicyId));
</script>

<svelte:head><title>{t.title(shown ? visible(shown.project.projectName) : t.setup.projects)}</title></svelte:head>

{#if missing}
  <h1 class="visually-hidden">{t.setup.projects}</h1>
  <Blank icon="lock" title={t.setup.project.missingTitle} text={t.setup.project.missing}><div class="actions"><a class="button" href="/projects">{t.setup.projects}</a></div></Blank>
{:else if shown === null}
  <h1 class="visually-hidden">{t.setup.projects}</h1>
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else}
  {@const { project, entity, policies, releases } = shown}
  {@const here = `/projects/${project.projectSlug}`}
  {@const stopped = policies.find(isWhole)}
  <div class="lead with-actions">
    <div>
      <ol class="trail" aria-label={t.frame.where}><li><a href="/projects">{t.setup.projects}</a></li></ol>
      <h1><bdi>{visible(project.projectName)}</bdi></h1>
      <p class="soft">
        {#if project.description}<bdi>{visible(project.description)}</bdi>{/if}
        {#if webLink(project.repository)}<a href={webLink(project.repository)} target="_blank" rel="noopener noreferrer nofollow"><bdi>{visible(project.repository)}</bdi><span class="visually-hidden">{t.origin.newTab}</span></a>{:else if project.repository}<bdi>{visible(project.repository)}</bdi>{/if}
      </p>
    </div>
    <div class="actions">
      {#if policies.some((p) => p.maySubmit)}<a class="button" href="/new?project={project.projectSlug}"><Icon name="plus" /> {t.newRequest.title}</a>{/if}
      {#if policies.length > 0 && stopped?.frozen?.kind !== 'project' && stops(me)}<a class="button" href={stopPage('project', project.projectSlug)}>{t.stop.ask}</a>{/if}
    </div>
  </div>
  {#if stopped?.frozen}<Stopped {me} frozen={stopped.frozen} page={stopPageOf(stopped.frozen, stopped)} />{/if}

  {#if shown.waiting.length > 0}
    <div class="notice wait">
      <h2>{t.home.waiting(shown.waiting.length, false)}</h2>
      <ul>{#each shown.waiting.slice(0, MOST) as r (r.signingRequestId)}<li><a href={pathOf(r.webLink)}>{t.home.review} <bdi>{visible(r.fileName ?? r.signingRequestId)}</bdi></a></li>{/each}</ul>
    </div>
  {/if}
  {#each shown.drafts as draft (draft.draftId)}<Waiting {me} {draft} ondiscard={load} />{/each}

  {#each policies as p (p.signingPolicyId)}
    {#if p.frozen && !isWhole(p)}
      <div class="notice wait">
        <h2><bdi>{visible(p.signingPolicyName)}</bdi></h2>
        <Stopped {me} frozen={p.frozen} page={stopPageOf(p.frozen, p)} what={p.signingPolicyName} />
      </div>
    {/if}
  {/each}

  <section class="card sheet" aria-labelledby="policies">
    <div class="split sheet-head">
      <div class="head">
        <h2 id="policies">{t.setup.policy.all}</h2>
        <p class="small soft">{t.setup.policy.allText}</p>
      </div>
      {#if changesPolicies(me)}<a class="button" href="{here}/policies/new"><Icon name="plus" /> {t.setup.policy.new}</a>{/if}
    </div>
    {#if policies.length === 0}
      <p class="sheet-note small soft">{t.setup.project.noPolicies}</p>
    {:else}
      <table class="list">
        <thead><tr><th class="first">{columns.policy}</th><th>{columns.status}</th><th>{columns.approval}</th><th>{columns.actions}</th></tr></thead>
        <tbody>
          {#each policies as p (p.signingPolicyId)}
            <tr>
              <td class="first">
                <a class="name" href="{here}/policies/{p.signingPolicySlug}"><bdi>{visible(p.signingPolicyName)}</bdi></a>
                {#if p.certificate}<span class="sub"><Say text={t.setup.policy.signedWith} certificate={p.certificate.name} /></span>{/if}
              </td>
              <td class="row"><PolicyStatus policy={p} hasDraft={waits(shown.drafts, p)} /></td>
              <td class="row"><bdi>{visible(approvalsInWords(p.quorum, p.approvers.map(userLabel)))}</bdi></td>
              <td class="row"><span class="row-actions"><a href="{here}/policies/{p.signingPolicySlug}#ci">{t.projects.ci.setUp}</a></span></td>
            </tr>
          {/each}
        </tbody>
      </table>
    {/if}
  </section>

  <div class={entity ? 'columns' : 'parts'}>
    <div class="parts">
      <section class="card" aria-labelledby="releases">
        <div class="split"><h2 id="releases">{t.setup.project.releases}</h2> {#if releases.length > 0}<a class="small" href="/requests?projectSlug={project.projectSlug}">{t.home.all}</a>{/if}</div>
        <ul class="rows">
          {#each releases as r (r.signingRequestId)}
            <li>
              <div class="split">
                <a class="name" href={pathOf(r.webLink)}><bdi>{visible(r.fileName ?? r.signingRequestId)}</bdi></a>
                <a class="small" href="/Api/v1/{me.organizationId}/SigningRequests/{r.signingRequestId}/SignedArtifact" download>{t.setup.project.download}<span class="visually-hidden">{` ${visible(r.fileName)}`}</span></a>
              </div>
              <p class="small soft">
                <Say text={t.setup.project.released} policy={r.signingPolicyName ?? ''} date={date(r.finishedAt)} />
                {#if approvers(r).length > 0}<Say text={t.setup.project.approved} names={list(approvers(r))} />{/if}
              </p>
            </li>
          {:else}<li class="small soft">{t.setup.project.noReleases}</li>{/each}
        </ul>
      </section>

      <section class="card" aria-labelledby="configurations">
        <div class="head">
          <div class="split"><h2 id="configurations">{t.setup.configuration.all}</h2> {#if changesContents(me, project)}<a class="small" href="{here}/configurations/new">{t.setup.configuration.new}</a>{/if}</div>
          <p class="small soft">{t.setup.configuration.allText}</p>
        </div>
        <ul class="rows">
          {#each [...project.artifactConfigurations].sort((a, b) => Number(b.isDefault) - Number(a.isDefault)) as c (c.artifactConfigurationId)}
            <li>
              <div class="split">
                <a class="name" href="{here}/configurations/{c.artifactConfigurationSlug}"><bdi>{visible(c.artifactConfigurationName)}</bdi></a>
                {#if c.isDefault}<span class="tag plain">{t.setup.configuration.isDefault}</span>{/if}
              </div>
              <p class="small soft">{t.setup.configuration.takes(t.newRequest.kinds[c.element ?? ''] ?? t.newRequest.otherKind)}{#if c.fileName}<Say text={t.setup.configuration.named} pattern={{ code: c.fileName }} />{/if}</p>
            </li>
          {:else}<li class="small soft">{t.setup.configuration.none}</li>{/each}
        </ul>
      </section>
    </div>

    {#if entity}
      <div>
        <Access {me} {entity} names={shown.names} onsaved={load} />
        {#if changesProjects(me)}<About {me} {entity} onsaved={load} />{/if}
      </div>
    {/if}
  </div>

  {#if entity}
    <EntityActivity {me} kind="Projects" id={entity.id} revision={entity.revision} />
    {#if changesProjects(me)}<div class="actions"><Remove name={visible(project.projectName)} text={t.setup.project.removeText} label={t.setup.project.remove} {remove} /></div>{/if}
  {/if}
{/if}
