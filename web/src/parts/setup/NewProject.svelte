<!-- Creates a project and, if the user wants them, its first artifact configuration and signing policies.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { Attempt, isPending } from '../../lib/form.svelte.ts';
  import { keep } from '../../lib/kept.ts';
  import { changesPolicies } from '../../lib/may.ts';
  import { go } from '../../lib/router.svelte.ts';
  import { loadNames, type Names } from '../../lib/setup/names.ts';
  import { newStarters, starterBody, type Starter } from '../../lib/setup/starters.ts';
  import { visibleLines } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Loading from '../Loading.svelte';
  import Say from '../Say.svelte';
  import Trouble from '../Trouble.svelte';
  import NewName from './NewName.svelte';
  import StarterPolicy from './StarterPolicy.svelte';
  import SuggestConfiguration from './SuggestConfiguration.svelte';

  let { me, oncancel }: { me: Me; oncancel: () => void } = $props();
  const params = $derived({ params: { path: { organizationId: me.organizationId } } });
  const words = t.projects.starter;

  const typed = $state({ name: '', slug: '', description: '', repository: '' });
  let xml = $state('');
  let inspecting = $state(false);
  let starters = $state<Starter[]>([]);
  let choices = $state.raw<{ names: Names; certificates: Schemas['SigningCertificate'][] } | null>(null);
  let trouble = $state.raw<unknown>(null);

  async function load() {
    if (!changesPolicies(me)) return;
    trouble = null;
    try {
      const [names, { certificates }] = await Promise.all([loadNames(me), got(api.GET('/Api/v1/{organizationId}/Certificates', params))]);
      starters = newStarters(certificates, me.slug);
      choices = { names, certificates };
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  // Each entity needs its own API call. After an error, the next submission skips the entities that already exist.
  let createdSlug = $state('');
  let configurationCreated = $state(false);
  let busy = $state(false);
  const projectAttempt = new Attempt(['name', 'slug', 'description', 'repository']);
  const configurationAttempt = new Attempt();
  const policyAttempts = { test: new Attempt(['certificate', 'submitters']), release: new Attempt(['certificate', 'submitters', 'approvers', 'assurance']) };

  /** Returns whether the project is in effect. */
  async function createProject(): Promise<boolean> {
    if (createdSlug !== '') return true;
    const body = Object.fromEntries(Object.entries(typed).filter(([, value]) => value.trim() !== ''));
    const response = await projectAttempt.make(() => got(api.POST('/Api/v1/{organizationId}/Projects', { ...params, body })));
    if (!response) return false;
    createdSlug = isPending(response) ? typed.slug : response.slug;
    keep('projects', null);
    return !isPending(response);
  }

  /** Returns whether the configuration and all selected policies exist. */
  async function createContents(): Promise<boolean> {
    if (xml !== '' && !configurationCreated) {
      const body = { project: createdSlug, slug: 'default', name: t.projects.suggest.name, default: true, xml };
      configurationCreated = Boolean(await configurationAttempt.make(() => got(api.POST('/Api/v1/{organizationId}/ArtifactConfigurations', { ...params, body }))));
    }
    for (const starter of starters.filter((s) => s.wanted && !s.created)) {
      const body = starterBody(createdSlug, starter);
      starter.created = Boolean(await policyAttempts[starter.purpose].make(() => got(api.POST('/Api/v1/{organizationId}/SigningPolicies', { ...params, body }))));
    }
    return (xml === '' || configurationCreated) && starters.every((s) => s.created || !s.wanted);
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    if (busy || inspecting) return;
    busy = true;
    const complete = (await createProject()) && (await createContents());
    busy = false;
    if (complete) go(`/projects/${createdSlug}`);
  }
</script>

<form class="card" aria-labelledby="new" onsubmit={submit}>
  <h2 id="new">{t.setup.project.new}</h2>
  <fieldset class="parts" disabled={createdSlug !== ''}>
    <legend class="visually-hidden">{t.setup.called}</legend>
    <NewName bind:name={typed.name} bind:slug={typed.slug} wrong={projectAttempt.wrong} />
    <div class="field-grid">
      <Field label={t.setup.fields['description'] ?? ''} hint={t.setup.project.descriptionHint} maxlength={2000} wrong={projectAttempt.wrong['description']} bind:value={typed.description} />
      <Field label={t.setup.fields['repository'] ?? ''} type="url" placeholder="https://" wrong={projectAttempt.wrong['repository']} bind:value={typed.repository} />
    </div>
  </fieldset>

  <div class="head form-section">
    <h3>{t.projects.suggest.title}</h3>
    <p class="small soft">{t.projects.suggest.text}</p>
  </div>
  {#if !configurationCreated}<SuggestConfiguration organizationId={me.organizationId} {xml} bind:busy={inspecting} onsuggested={(suggested) => (xml = suggested)} />{/if}
  {#if xml !== ''}
    {#if configurationCreated}
      <pre class="code" translate="no">{visibleLines(xml)}</pre>
    {:else}
      <textarea class="mono" rows="10" aria-label={t.setup.configuration.title} spellcheck="false" translate="no" bind:value={xml}></textarea>
      {#if configurationAttempt.trouble}<p class="problem" role="alert">{configurationAttempt.trouble}</p>{/if}
      <div class="actions"><button class="quiet" type="button" onclick={() => (xml = '')}>{t.projects.suggest.discard}</button></div>
    {/if}
  {/if}

  <div class="head form-section">
    <h3>{t.setup.policy.all}</h3>
    <p class="small soft">
      {#if !changesPolicies(me)}{t.setup.policy.lockedNew}.{:else if choices?.certificates.length === 0}<Say text={words.noCertificate} add={{ href: '/certificates', text: words.addCertificate }} />{:else}{words.text}{/if}
    </p>
  </div>
  {#if trouble}
    <Trouble cause={trouble} again={load} />
  {:else if !choices}
    {#if changesPolicies(me)}<Loading />{/if}
  {:else if choices.certificates.length > 0}
    <div class="field-grid">
      {#each starters as starter, i (starter.purpose)}
        {@const attempt = policyAttempts[starter.purpose]}
        <div class="parts">
          <StarterPolicy bind:starter={() => starter, (changed) => (starters[i] = changed)} {...choices} wrong={attempt.wrong} />
          {#if starter.wanted && attempt.trouble}<p class="problem small">{attempt.trouble}</p>{/if}
        </div>
      {/each}
    </div>
  {/if}

  {#if projectAttempt.trouble}<p class="problem" role="alert">{projectAttempt.trouble}</p>{/if}
  {#if projectAttempt.pending}
    <p role="status">{t.setup.waitsForKafka}</p>
  {:else if createdSlug !== '' && !busy}
    <p class="notice wait" role="alert"><span><Say text={words.partial} open={{ href: `/projects/${createdSlug}`, text: words.open }} /></span></p>
  {/if}
  <div class="actions form-section">
    <button class="primary" aria-disabled={busy || inspecting}>{createdSlug === '' ? t.setup.project.create : words.resume}</button>
    <button type="button" onclick={oncancel}>{t.states.cancel}</button>
  </div>
</form>
