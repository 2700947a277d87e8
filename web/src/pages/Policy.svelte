<!-- Edits a signing policy and previews the effect of the change.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, onMount, tick } from 'svelte';
  import { Refusal, api, got, type Policy as Row, type Project, type Schemas } from '../lib/client.ts';
  import { keep } from '../lib/kept.ts';
  import { manual } from '../lib/manual.ts';
  import { go, hold, settled } from '../lib/router.svelte.ts';
  import { loadDrafts, type Draft } from '../lib/setup/drafts.ts';
  import { difference } from '../lib/setup/lines.ts';
  import { changesPolicies, stops } from '../lib/may.ts';
  import { heads, loadNames, nameOf, type Names } from '../lib/setup/names.ts';
  import { NEW_POLICY_ASSURANCE, approvalsInWords, policyForm, policyLines, type Policy, type PolicyForm } from '../lib/setup/policy.ts';
  import { Attempt, type Changed, Edited, ifMatch, isPending } from '../lib/form.svelte.ts';
  import { stopPage, stopPageOf } from '../lib/stops.ts';
  import { visible } from '../lib/text.js';
  import EntityActivity from '../parts/activity/EntityActivity.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Stopped from '../parts/Stopped.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import CiCredentials from '../parts/setup/CiCredentials.svelte';
  import CiSnippets from '../parts/setup/CiSnippets.svelte';
  import Difference from '../parts/setup/Difference.svelte';
  import Locked from '../parts/setup/Locked.svelte';
  import Meanwhile from '../parts/setup/Meanwhile.svelte';
  import NewName from '../parts/setup/NewName.svelte';
  import PolicyFields from '../parts/setup/PolicyFields.svelte';
  import PolicyStatus from '../parts/setup/PolicyStatus.svelte';
  import Remove from '../parts/setup/Remove.svelte';
  import Trial from '../parts/setup/Trial.svelte';
  import Waiting from '../parts/setup/Waiting.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';
  import UserName from '../parts/UserName.svelte';
  import { userLabel } from '../lib/user.ts';

  let { me, place }: PageProps = $props();
  const path = $derived({ organizationId: me.organizationId });
  const projectSlug = $derived((place.parts['project'] ?? '').toLowerCase());
  const policySlug = $derived((place.parts['policy'] ?? '').toLowerCase());
  const isNew = $derived(policySlug === 'new');
  const words = t.setup.policy;

  interface Shown {
    project: Project;
    /** The policy as all users see it, or null for a new policy. */
    row: Row | null;
    names: Names;
    certificates: Schemas['SigningCertificate'][];
    drafts: Draft[];
    publicUrl: string;
  }
  let shown = $state.raw<Shown | null>(null);
  let entity = $state.raw<Policy | null>(null);
  let edited = $state.raw<Edited<PolicyForm> | null>(null);
  let locked = $state(false);
  let trouble = $state.raw<unknown>(null);
  let slug = $state('');
  let said = $state('');

  const FIELDS = ['slug', ...Object.keys(policyForm({}))];
  const saving = new Attempt(FIELDS);
  let missed = $state.raw<Changed[]>([]);
  const read = async (entityId: string) => got(api.GET('/Api/v1/{organizationId}/SigningPolicies/{entityId}', { params: { path: { ...path, entityId } } }));

  async function load() {
    trouble = null;
    try {
      const [{ projects }, { signingPolicies, publicUrl = location.origin }] = await Promise.all([
        got(api.GET('/Api/v1/{organizationId}/Projects', { params: { path } })),
        got(api.GET('/Api/v1/{organizationId}/SigningPolicies', { params: { path, query: { projectSlug } } })),
      ]);
      const project = projects.find((p) => p.projectSlug === projectSlug);
      const row = signingPolicies.find((p) => p.signingPolicySlug === policySlug) ?? null;
      locked = !project || (isNew ? !changesPolicies(me) : !row);
      if (!project || locked) return;
      const [names, { certificates }, drafts] = await Promise.all([loadNames(me), got(api.GET('/Api/v1/{organizationId}/Certificates', { params: { path } })), loadDrafts(me)]);
      if (row && changesPolicies(me)) entity = await read(row.signingPolicyId);
      shown = { project, row, names, publicUrl, certificates, drafts: drafts.filter((d) => d.entities.some((e) => e.id === row?.signingPolicyId)) };
      if (!edited) edited = new Edited(policyForm(entity ?? { assurance: NEW_POLICY_ASSURANCE }));
      else if (entity) edited.meet(policyForm(entity));
      settled(place);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(async () => {
    await load();
    await tick();
    if (location.hash === '#ci') document.getElementById('ci')?.scrollIntoView();
  });

  const before = $derived(shown && edited ? policyLines(edited.base, shown.names, shown.certificates) : []);
  const after = $derived(shown && edited ? policyLines(edited.now, shown.names, shown.certificates) : []);
  const lines = $derived(difference(before, after));
  const changed = $derived(edited?.changed ?? false);
  $effect(() => hold(changed && !saving.busy ? t.setup.leave : ''));
  onDestroy(() => hold(''));

  async function send(form: Edited<PolicyForm>) {
    if (!entity) return got(api.POST('/Api/v1/{organizationId}/SigningPolicies', { params: { path }, body: { project: projectSlug, slug, ...form.now } }));
    return got(api.PUT('/Api/v1/{organizationId}/SigningPolicies/{entityId}', { params: { path: { ...path, entityId: entity.id }, header: ifMatch(entity.revision) }, body: form.said }));
  }

  async function save(event: SubmitEvent) {
    event.preventDefault();
    if (!edited || saving.busy || (entity && !changed)) return;
    said = '';
    const answer = await saving.make(() => send(edited as Edited<PolicyForm>));
    const others = saving.missed;
    if (others.length > 0) await load(); // show the other user's version before reporting the conflict
    missed = others;
    if (!answer) return;
    hold('');
    if (isNew) {
      go(isPending(answer) ? `/projects/${projectSlug}` : `/projects/${projectSlug}/policies/${answer.slug}`);
      return;
    }
    if (isPending(answer)) {
      if (!answer.draftId) said = t.setup.waitsForKafka;
      discard();
    } else {
      said = t.setup.inForce;
    }
    await load();
  }

  /** Resets the form to the policy in effect. */
  function discard() {
    if (edited) edited.now = structuredClone(edited.base);
    missed = [];
  }

  async function remove() {
    if (!entity) return;
    const params = { path: { ...path, entityId: entity.id }, header: ifMatch(entity.revision) };
    await got(api.DELETE('/Api/v1/{organizationId}/SigningPolicies/{entityId}', { params })).catch((cause: unknown) => {
      // Reload, so that a second attempt deletes the version that the user sees.
      if (cause instanceof Refusal && cause.status === 412) void load();
      throw cause;
    });
    hold('');
    keep(`project ${projectSlug}`, null);
    go(`/projects/${projectSlug}`);
  }
  const title = $derived(isNew ? words.new : visible(shown?.row?.signingPolicyName ?? policySlug));
</script>

<svelte:head><title>{t.title(title)}</title></svelte:head>

{#if locked}
  <h1 class="visually-hidden">{words.all}</h1>
  <Locked {me} title={isNew ? words.lockedNew : words.locked} back={{ href: `/projects/${projectSlug}`, text: t.setup.project.back }} />
{:else if !shown || !edited}
  <h1 class="visually-hidden">{words.all}</h1>
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else}
  {@const { project, row, names, certificates } = shown}
  <div class="lead with-actions">
    <div>
      <ol class="trail" aria-label={t.frame.where}>
        <li><a href="/projects">{t.setup.projects}</a></li>
        <li><a href="/projects/{project.projectSlug}"><bdi>{visible(project.projectName)}</bdi></a></li>
        <li>{words.all}</li>
      </ol>
      <div class="title-row"><h1><bdi>{title}</bdi></h1> {#if row}<PolicyStatus policy={row} />{/if}</div>
      {#if isNew}<p class="soft">{words.allText}</p>{/if}
    </div>
    <div class="actions">
      {#if entity}<a class="button" href="#settings">{t.projects.policy.edit}</a>{/if}
      {#if row && row.frozen?.kind !== 'policy' && stops(me)}<a class="button" href={stopPage('policy', `${projectSlug}/${policySlug}`)}>{t.stop.ask}</a>{/if}
    </div>
  </div>
  {#if row?.frozen}<Stopped {me} frozen={row.frozen} page={stopPageOf(row.frozen, row)} />{/if}
  {#each shown.drafts as draft (draft.draftId)}<Waiting {me} {draft} ondiscard={load} />{/each}

  {#if row}
    <section class="card" aria-labelledby="facts">
      <h2 id="facts">{t.projects.policy.overview}</h2>
      <dl class="key-facts">
        <div><dt>{t.setup.fields['certificate']}</dt><dd><bdi>{visible(row.certificate?.name)}</bdi></dd></div>
        <div>
          <dt>{t.setup.fields['submitters']}</dt>
          <dd>{#each row.submitters as user, i (user.userId)}{i > 0 ? ', ' : ''}<UserName {user} />{:else}{t.setup.people.nobody}{/each}</dd>
        </div>
        <div>
          <dt>{words.approving}</dt>
          <dd><bdi>{visible(approvalsInWords(row.quorum, row.approvers.map(userLabel)))}</bdi> {#if row.quorum > 0}<span class="tag plain">{words.assurances[row.assurance]?.[0]}</span>{/if}</dd>
        </div>
        <div><dt>{t.projects.policy.organizationId}</dt><dd><code class="mono" translate="no">{me.organizationId}</code></dd></div>
        <div><dt>{t.projects.policy.projectSlug}</dt><dd><code class="mono" translate="no">{row.projectSlug}</code></dd></div>
        <div><dt>{t.projects.policy.policySlug}</dt><dd><code class="mono" translate="no">{row.signingPolicySlug}</code></dd></div>
      </dl>
      {#if !changesPolicies(me)}<p class="small soft">{words.whoChanges}</p>{/if}
    </section>

    <section class="card" aria-labelledby="ci">
      <div class="split"><h2 id="ci">{t.projects.ci.title}</h2> <a class="small" href={manual('how-to/ci/ci-integration')}>{t.projects.ci.manual}</a></div>
      <CiCredentials {me} projectName={project.projectName} {row} {entity} onchange={load} />
      <CiSnippets target={{ url: shown.publicUrl.replace(/\/+$/, ''), organizationId: me.organizationId, project: row.projectSlug, policy: row.signingPolicySlug }} trustedBuilds={entity?.trustedBuilds ?? []} />
    </section>
  {/if}

  {#if changesPolicies(me)}
    {#if row}<h2 class="section-title" id="settings">{t.projects.policy.settings}</h2>{/if}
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
        </section>
        <PolicyFields bind:policy={edited.now} before={isNew ? null : edited.base} {names} {certificates} wrong={saving.wrong} />
      </div>

      <div class="aside">
        <section class="card stay" aria-labelledby="diff">
          <div class="head">
            <h2 id="diff">{isNew ? words.inWords : t.setup.yourChange}</h2>
            {#if entity}<p class="small soft">{t.setup.against(entity.revision)}</p>{/if}
          </div>
          {#if isNew}
            <p class="small"><bdi>{visible(approvalsInWords(edited.now.quorum, edited.now.approvers.map((s) => nameOf(names, s)), heads(names, edited.now.approvers)))}</bdi></p>
            {#if edited.now.certificate}<p class="small"><Say text={words.signedWith} certificate={certificates.find((c) => c.slug === edited?.now.certificate)?.name ?? ''} /></p>{/if}
          {:else if lines.length > 0}
            <Difference {lines} />
          {:else}
            <p class="small soft">{t.setup.noChange}</p>
          {/if}
          {#if row}<Trial {me} policyId={row.signingPolicyId} said={edited.said} />{/if}
          <Meanwhile changes={missed} {names} />
          {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
          {#if Object.keys(saving.wrong).length > 0}<p class="problem" role="alert">{t.setup.correct}</p>{/if}
          {#if said}<p role="status">{said}</p>{/if}
          <div class="actions">
            <button class={{ primary: isNew || changed }} aria-disabled={saving.busy || (!isNew && !changed)}>{isNew ? words.create : missed.length > 0 ? t.setup.saveOnTop : t.setup.save}</button>
            {#if !isNew && changed}<button class="quiet" type="button" onclick={discard}>{t.setup.discard}</button>{/if}
          </div>
        </section>
      </div>
    </form>
    {#if entity}
      <EntityActivity {me} kind="SigningPolicies" id={entity.id} revision={entity.revision} />
      <div class="actions"><Remove name={visible(entity.name)} text={words.removeText} label={words.remove} {remove} /></div>
    {/if}
  {/if}
{/if}
