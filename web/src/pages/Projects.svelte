<!-- Lists the projects and lets administrators create one.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Policy, type Project } from '../lib/client.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { settled } from '../lib/router.svelte.ts';
  import { list } from '../lib/format.ts';
  import { changesProjects } from '../lib/may.ts';
  import { visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import NewProject from '../parts/setup/NewProject.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const params = $derived({ params: { path: { organizationId: me.organizationId } } });
  interface Shown {
    projects: Project[];
    policies: Policy[];
  }
  let shown = $state.raw<Shown | null>(recall<Shown>('projects'));
  let trouble = $state.raw<unknown>(null);

  async function load() {
    trouble = null;
    try {
      const [projects, policies] = await Promise.all([got(api.GET('/Api/v1/{organizationId}/Projects', params)), got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params))]);
      shown = { projects: projects.projects, policies: policies.signingPolicies };
      keep('projects', shown);
      settled(place);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);
  const policiesOf = (of: Shown, p: Project) => visible(list(of.policies.filter((one) => one.projectSlug === p.projectSlug).map((one) => one.signingPolicyName)));

  const isReady = (of: Shown, p: Project) => of.policies.some((one) => one.projectSlug === p.projectSlug && (one.hashesAllowed || p.artifactConfigurations.length > 0));
  let making = $state(false);
  const columns = t.projects.columns;
</script>

<svelte:head><title>{t.title(t.setup.projects)}</title></svelte:head>

<div class="lead with-actions">
  <div>
    <h1>{t.setup.projects}</h1>
    <p class="soft">{t.setup.projectsText}</p>
  </div>
  {#if changesProjects(me) && !making}<button onclick={() => (making = true)}><Icon name="plus" /> {t.setup.project.new}</button>{/if}
</div>

{#if making}<NewProject {me} oncancel={() => ((making = false), load())} />{/if}

{#if shown === null}
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else if shown.projects.length === 0}
  {#if !making}<Blank icon="project" title={t.setup.project.noneTitle} text={changesProjects(me) ? t.setup.project.noneYet : t.setup.project.noneForYou} />{/if}
{:else}
  <section class="card sheet" aria-labelledby="all">
    <h2 id="all" class="visually-hidden">{t.setup.project.all}</h2>
    <table class="list">
      <thead><tr><th class="first">{columns.project}</th><th>{columns.status}</th><th>{columns.policies}</th><th>{columns.actions}</th></tr></thead>
      <tbody>
        {#each shown.projects as p (p.projectId)}
          {@const ready = isReady(shown, p)}
          {@const frozen = shown.policies.some((one) => one.projectSlug === p.projectSlug && (one.frozen?.kind === 'project' || one.frozen?.kind === 'organization'))}
          <tr>
            <td class="first"><a class="name" href="/projects/{p.projectSlug}"><bdi>{visible(p.projectName)}</bdi></a> <span class="sub"><bdi>{visible(p.description)}</bdi></span></td>
            <td class="row"><span class="badges"><span class={['tag', ready && !frozen && 'good']}>{frozen ? t.projects.status.frozen : ready ? t.projects.status.active : t.projects.status.incomplete}</span></span></td>
            <td class="row"><bdi>{policiesOf(shown, p) || t.setup.project.noPolicies}</bdi></td>
            <td class="row"><span class="row-actions"><a href="/requests?projectSlug={p.projectSlug}">{t.projects.viewRequests}</a></span></td>
          </tr>
        {/each}
      </tbody>
    </table>
  </section>
{/if}
