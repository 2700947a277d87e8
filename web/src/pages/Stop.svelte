<!-- Shows the effects of a freeze and lets the user apply or lift it. For a key, it also lists what the key signed.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got } from '../lib/client.ts';
  import { onNews } from '../lib/live.svelte.ts';
  import { letsGoOn, seesConfiguration } from '../lib/may.ts';
  import { settled } from '../lib/router.svelte.ts';
  import { IN_FLIGHT, loadStops, loadThawRequirement, sameKey, stopPage, subjectOf, type Kind, type Subject, type ThawRequirement, type World } from '../lib/stops.ts';
  import { visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Decision from '../parts/stop/Decision.svelte';
  import Effects from '../parts/stop/Effects.svelte';
  import Signatures from '../parts/stop/Signatures.svelte';
  import Signed from '../parts/stop/Signed.svelte';
  import type { PageProps } from '../pages.ts';
  import { fill, t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const path = $derived({ organizationId: me.organizationId });
  const words = t.stop;
  const [kind, target] = $derived.by((): [Kind, string] => {
    const [, , is = '', ...rest] = place.path.toLowerCase().replace(/\/+$/, '').split('/');
    return [is as Kind, rest.join('/')];
  });

  interface Shown {
    subject: Subject | null;
    world: World;
    requirement: ThawRequirement | null;
    waiting: number;
    more: boolean;
  }
  let shown = $state.raw<Shown | null>(null);
  let trouble = $state.raw<unknown>(null);

  async function load() {
    trouble = null;
    const here = place;
    try {
      const params = { params: { path } };
      const [{ projects }, { signingPolicies: policies }, { certificates }, stops, requirement] = await Promise.all([
        got(api.GET('/Api/v1/{organizationId}/Projects', params)),
        got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params)),
        got(api.GET('/Api/v1/{organizationId}/Certificates', params)),
        loadStops(me),
        loadThawRequirement(me, kind, target),
      ]);
      const world = { projects, policies, certificates, stops };
      const subject = subjectOf(kind, target, world);
      const query = { ...subject?.filter, status: IN_FLIGHT };
      const waiting = subject ? await got(api.GET('/Api/v1/{organizationId}/SigningRequests', { params: { path, query } })) : { signingRequests: [] };
      shown = { subject, world, requirement, waiting: waiting.signingRequests.length, more: waiting.next !== undefined };
      settled(here);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);
  onNews(load);

  const subject = $derived(shown?.subject ?? null);
  const title = $derived(subject ? fill(subject.frozen ? words.stopped[kind] : words.question[kind], { name: visible(subject.name) }) : words.missingTitle);
  const trail = $derived.by(() => {
    const project = shown?.world.projects.find((p) => p.projectSlug === target.split('/')[0]);
    if (kind === 'key') return [{ href: '/certificates', text: t.setup.certificates }];
    if (kind === 'organization') return [{ href: '/organization', text: t.people.organization.title }];
    if (kind === 'token') return [{ href: '/people', text: t.people.title }, { href: `/people#${target.split('/')[0]}`, text: target.split('/')[0] ?? '' }];
    const projects = [{ href: '/projects', text: t.setup.projects }, { href: `/projects/${project?.projectSlug}`, text: project?.projectName ?? '' }];
    return kind === 'policy' ? [...projects, { href: `/projects/${target.replace('/', '/policies/')}`, text: subject?.name ?? '' }] : projects;
  });
  const narrower = $derived((shown?.world.stops ?? []).filter((s) => s.kind !== 'organization'));
  const others = $derived(kind === 'key' && shown ? sameKey(shown.world.certificates, target).filter((c) => c.slug !== target) : []);
</script>

<svelte:head><title>{t.title(title)}</title></svelte:head>

{#if !shown}
  <h1 class="visually-hidden">{words.effects}</h1>
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else if !subject}
  <h1 class="visually-hidden">{words.missingTitle}</h1>
  <Blank icon="stop" title={words.missingTitle} text={words.missing}><div class="actions"><a class="button" href="/">{t.states.toHome}</a></div></Blank>
{:else}
  <a class="skip" href="#decision">{words.skip}</a>
  <div class="lead">
    <ol class="trail" aria-label={t.frame.where}>
      {#each trail as step (step.href)}<li><a href={step.href}><bdi>{visible(step.text)}</bdi></a></li>{/each}
    </ol>
    <h1><Say text={subject.frozen ? words.stopped[kind] : words.question[kind]} name={subject.name} /></h1>
    {#if subject.frozen}<p><Say text={t.state.stoppedBy} name={subject.frozen.by} reason={subject.frozen.reason} /></p>{:else}<p class="soft">{words.when[kind]}</p>{/if}
  </div>
  {#if trouble}<Trouble cause={trouble} again={load} />{/if}

  <div class="release">
    <div>
      <Effects {me} {subject} projects={shown.world.projects} waiting={shown.waiting} more={shown.more} />
      {#if subject.freeze && subject.freeze.signaturesToThaw > 0 && letsGoOn(me)}<Signatures freeze={subject.freeze} />{/if}
    </div>
    <Decision {me} {subject} requirement={shown.requirement} onchange={load} />
  </div>
  {#if kind === 'organization' && narrower.length > 0}
    <section class="card" aria-labelledby="now">
      <h2 id="now">{words.now}</h2>
      <ul class="rows">
        {#each narrower as one (one.id)}
          <li>
            <a class="name" href={stopPage(one.kind, one.name)}><Say text={words.stopped[one.kind]} name={subjectOf(one.kind, one.name, shown.world)?.name ?? one.name} /></a>
            <span class="small"><Say text={t.state.stoppedBy} name={one.by} reason={one.reason} /></span>
          </li>
        {/each}
      </ul>
    </section>
  {/if}
  {#if kind === 'key'}<Signed {me} certificate={target} {others} query={place.query} />{/if}
  {#if seesConfiguration(me)}<p class="small"><a href="/activity?kind=Freezes">{words.activity}</a></p>{/if}
{/if}
