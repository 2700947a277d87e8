<!-- Edits an artifact configuration and shows which files of a package it would sign or miss.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, onMount } from 'svelte';
  import { examples } from 'virtual:artifact-configuration';
  import { Refusal, api, got, type Project, type Schemas } from '../lib/client.ts';
  import { keep } from '../lib/kept.ts';
  import { manual } from '../lib/manual.ts';
  import { go, hold, settled } from '../lib/router.svelte.ts';
  import { mistakeOf, type Mistake } from '../lib/setup/editor.ts';
  import { hunks } from '../lib/setup/hunks.ts';
  import { changesContents } from '../lib/may.ts';
  import { Attempt, type Changed, Edited, ifMatch, isPending } from '../lib/form.svelte.ts';
  import { visible } from '../lib/text.js';
  import History from '../parts/History.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Locked from '../parts/setup/Locked.svelte';
  import Meanwhile from '../parts/setup/Meanwhile.svelte';
  import NewName from '../parts/setup/NewName.svelte';
  import Remove from '../parts/setup/Remove.svelte';
  import Sample from '../parts/setup/Sample.svelte';
  import SuggestConfiguration from '../parts/setup/SuggestConfiguration.svelte';
  import Versions from '../parts/setup/Versions.svelte';
  import XmlEditor from '../parts/setup/XmlEditor.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const path = $derived({ organizationId: me.organizationId });
  const projectSlug = $derived((place.parts['project'] ?? '').toLowerCase());
  const configurationSlug = $derived((place.parts['configuration'] ?? '').toLowerCase());
  const isNew = $derived(configurationSlug === 'new');
  const words = t.setup.configuration;

  type Configuration = Schemas['ArtifactConfiguration'];
  const form = (c: Configuration | null) => ({ name: c?.name ?? '', default: c?.default ?? false, xml: (c?.xml ?? examples[0]?.xml ?? '').replace(/\r\n?/g, '\n') });

  let project = $state.raw<Project | null>(null);
  let entity = $state.raw<Configuration | null>(null);
  let edited = $state.raw<Edited<ReturnType<typeof form>> | null>(null);
  let mayChange = $state(false);
  let locked = $state(false);
  let trouble = $state.raw<unknown>(null);
  let slug = $state('');
  let said = $state('');
  const saving = new Attempt(['name', 'slug', 'xml', 'default']);
  let missed = $state.raw<Changed[]>([]);

  /** Returns null for submitters and approvers, who see only that the configuration exists. */
  const read = (entityId: string) =>
    got(api.GET('/Api/v1/{organizationId}/ArtifactConfigurations/{entityId}', { params: { path: { ...path, entityId } } })).catch((cause: unknown) => {
      if (cause instanceof Refusal && cause.status === 403) return null;
      throw cause;
    });

  async function load() {
    trouble = null;
    try {
      const { projects } = await got(api.GET('/Api/v1/{organizationId}/Projects', { params: { path } }));
      project = projects.find((p) => p.projectSlug === projectSlug) ?? null;
      const known = project?.artifactConfigurations.find((c) => c.artifactConfigurationSlug === configurationSlug);
      mayChange = changesContents(me, project);
      locked = !project || (isNew ? !mayChange : !known);
      if (locked) return;
      entity = known ? await read(known.artifactConfigurationId) : null;
      locked = !isNew && !entity;
      // A project's first configuration becomes its default.
      if (!edited) edited = new Edited({ ...form(entity), ...(isNew && { default: project?.artifactConfigurations.length === 0 }) });
      else if (entity) edited.meet(form(entity));
      settled(place);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  const changed = $derived(edited?.changed ?? false);
  const lines = $derived(edited && !isNew ? hunks(edited.base.xml, edited.now.xml) : []);
  const mistake = $derived<Mistake | null>(saving.wrong['xml'] ? mistakeOf(saving.wrong['xml']) : null);
  const SHOWN = 8;
  $effect(() => hold(changed && !saving.busy ? t.setup.leave : ''));
  onDestroy(() => hold(''));

  async function send() {
    if (!edited) throw new Error();
    if (!entity) return got(api.POST('/Api/v1/{organizationId}/ArtifactConfigurations', { params: { path }, body: { project: projectSlug, slug, ...edited.now } }));
    return got(api.PUT('/Api/v1/{organizationId}/ArtifactConfigurations/{entityId}', { params: { path: { ...path, entityId: entity.id }, header: ifMatch(entity.revision) }, body: edited.said }));
  }

  async function save(event: SubmitEvent) {
    event.preventDefault();
    if (saving.busy || (entity && !changed)) return;
    said = '';
    const answer = await saving.make(send);
    const others = saving.missed;
    if (answer) {
      hold('');
      keep(`project ${projectSlug}`, null);
      if (isNew) return go(`/projects/${projectSlug}${isPending(answer) ? '' : `/configurations/${answer.slug}`}`);
      said = isPending(answer) ? t.setup.waitsForKafka : t.setup.inForce;
    }
    if (answer || others.length > 0) await load();
    missed = others; // the other user's version is shown before the conflict is reported
  }

  function discard() {
    if (edited) edited.now = structuredClone(edited.base);
    saving.wrong = {};
    missed = [];
  }
  function put(xml: string) {
    if (edited) edited.now.xml = xml;
    saving.wrong = {};
    document.getElementById('text')?.scrollIntoView();
  }

  async function remove() {
    if (!entity) return;
    await got(api.DELETE('/Api/v1/{organizationId}/ArtifactConfigurations/{entityId}', { params: { path: { ...path, entityId: entity.id }, header: ifMatch(entity.revision) } }));
    hold('');
    keep(`project ${projectSlug}`, null);
    go(`/projects/${projectSlug}`);
  }
  const title = $derived(isNew ? words.new : visible(entity?.name ?? configurationSlug));
</script>

<svelte:head><title>{t.title(title)}</title></svelte:head>

{#if locked}
  <h1 class="visually-hidden">{words.all}</h1>
  <Locked {me} title={isNew ? words.lockedNew : words.locked} back={{ href: `/projects/${projectSlug}`, text: t.setup.project.back }} />
{:else if !project || !edited}
  <h1 class="visually-hidden">{words.all}</h1>
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else}
  <div class="lead">
    <ol class="trail" aria-label={t.frame.where}>
      <li><a href="/projects">{t.setup.projects}</a></li>
      <li><a href="/projects/{project.projectSlug}"><bdi>{visible(project.projectName)}</bdi></a></li>
      <li>{words.all}</li>
    </ol>
    <h1><bdi>{title}</bdi></h1>
    <p class="soft">{words.text}</p>
  </div>

  {#if mayChange}
    <form class="release" onsubmit={save}>
      <div>
        <section class="card" aria-labelledby="called">
          <h2 id="called" class="visually-hidden">{t.setup.called}</h2>
          {#if isNew}
            <NewName bind:name={edited.now.name} bind:slug wrong={saving.wrong} like={words.like} />
          {:else}
            <div class="field">
              <label for="name">{t.setup.name}</label>
              <input id="name" required maxlength="200" autocomplete="off" bind:value={edited.now.name} />
              {#if saving.wrong['name']}<p class="problem small">{saving.wrong['name']}</p>{/if}
            </div>
          {/if}
          <label class="choice"><input type="checkbox" bind:checked={edited.now.default} /> <span><b>{words.isDefault}</b> <span class="small soft">{words.defaultHint}</span></span></label>
          {#if saving.wrong['default']}<p class="problem small">{saving.wrong['default']}</p>{/if}
        </section>

        <section class="card" aria-labelledby="text">
          <div class="split">
            <h2 id="text">{words.title}</h2>
            {#if mistake}<span class="state bad" role="alert"><Icon name="warn" /> {words.errorIn(mistake.line)}</span>{/if}
          </div>
          <SuggestConfiguration organizationId={me.organizationId} xml={edited.now.xml} onsuggested={put} />
          {#if isNew}
            <div class="field">
              <label for="begin">{words.begin}</label>
              <select id="begin" aria-describedby="begin-hint" onchange={(e) => put(examples[e.currentTarget.selectedIndex]?.xml ?? '')}>
                {#each examples as example (example.title)}<option>{example.title}</option>{/each}
              </select>
              <p class="hint" id="begin-hint">{words.beginHint}</p>
            </div>
          {/if}
          <XmlEditor label={words.title} bind:text={edited.now.xml} {mistake} />
          <p class="small soft">{words.keys} <a href={manual('reference/artifact-configuration')}>{t.projects.suggest.manual}</a></p>
        </section>

        <section class="card" aria-labelledby="try">
          <div class="head">
            <h2 id="try">{words.tryTitle}</h2>
            <p class="small soft">{words.tryText}</p>
          </div>
          <Sample organizationId={me.organizationId} xml={edited.now.xml} />
        </section>
      </div>

      <div class="aside">
        <section class="card stay" aria-labelledby="diff">
          <div class="head">
            <h2 id="diff">{isNew ? words.new : t.setup.yourChange}</h2>
            {#if entity}<p class="small soft">{t.setup.against(entity.revision)}</p>{/if}
          </div>
          {#if lines.length > 0}
            <dl class="changes small">
              {#each lines.slice(0, SHOWN) as hunk, i (i)}
                <dt>{words.line(hunk.line)}</dt>
                <dd><del class="mono">{visible(hunk.before.map((l) => l.trim()).join(' ')) || t.setup.none}</del> <Icon name="arrow" /> <ins class="mono">{visible(hunk.after.map((l) => l.trim()).join(' ')) || t.setup.none}</ins></dd>
              {/each}
            </dl>
            {#if lines.length > SHOWN}<p class="small">{words.more(lines.length - SHOWN)}</p>{/if}
          {:else if !isNew && !changed}
            <p class="small soft">{t.setup.noChange}</p>
          {/if}
          <Meanwhile changes={missed} />
          {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
          {#if Object.keys(saving.wrong).length > 0}<p class="problem">{t.setup.correct}</p>{/if}
          {#if said}<p role="status">{said}</p>{/if}
          <div class="actions">
            <button class={{ primary: isNew || changed }} aria-disabled={saving.busy || (!isNew && !changed)}>{isNew ? words.create : missed.length > 0 ? t.setup.saveOnTop : t.setup.save}</button>
            {#if !isNew && changed}<button class="quiet" type="button" onclick={discard}>{t.setup.discard}</button>{/if}
          </div>
        </section>
      </div>
    </form>
  {:else if entity}
    <p class="notice small">{words.whoChanges}</p>
  {/if}

  {#if entity}
    <Versions {me} configuration={entity} ontake={mayChange ? put : undefined} />
    <History {me} kind="ArtifactConfigurations" id={entity.id} />
    {#if mayChange}<div class="actions"><Remove name={visible(entity.name)} text={words.removeText} label={words.remove} {remove} /></div>{/if}
  {/if}
{/if}
