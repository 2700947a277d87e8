<!-- Submits a new signing request. It shows whether the file can be signed and who must approve it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, onMount } from 'svelte';
  import { Refusal, api, got, pathOf, words, type Policy, type Project } from '../lib/client.ts';
  import { bundle, twice } from '../lib/bundle.ts';
  import { duration, left, list, size } from '../lib/format.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { fitsPattern, kindFor, kindOf, titleFor } from '../lib/kind.ts';
  import { go, hold } from '../lib/router.svelte.ts';
  import { visible } from '../lib/text.js';
  import { sendFile, sha256Of, type Progress } from '../lib/upload.ts';
  import Blank from '../parts/Blank.svelte';
  import Field from '../parts/Field.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import PolicyChoice from '../parts/PolicyChoice.svelte';
  import Say from '../parts/Say.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import type { PageProps } from '../pages.ts';
  import { fill, t } from '../texts/index.ts';
  import { userLabel } from '../lib/user.ts';

  let { me, place }: PageProps = $props();

  // The input, including the file, is restored when the user returns to the page.
  interface Draft {
    projectSlug: string;
    policyId: string;
    configurationSlug: string;
    description: string;
    repository: string;
    branch: string;
    commit: string;
    build: string;
    parameters: Record<string, string>;
  }
  const DRAFT = 'new request';
  const typed = $state(recall<Draft>(DRAFT) ?? { projectSlug: '', policyId: '', configurationSlug: '', description: '', repository: '', branch: '', commit: '', build: '', parameters: {} });
  let sent = false;
  onDestroy(() => {
    keep(DRAFT, sent ? null : typed);
    keep(`${DRAFT} file`, sent ? null : file);
    keep(`${DRAFT} parts`, sent ? null : parts);
    forget();
  });
  const organization = $derived({ organizationId: me.organizationId });

  // --- project and policy ---
  let projects = $state.raw<Project[] | null>(null);
  let policies = $state.raw<Policy[]>([]);
  let largest = $state(0);
  let trouble = $state.raw<unknown>(null);

  const readPolicies = async () => (policies = (await got(api.GET('/Api/v1/{organizationId}/SigningPolicies', { params: { path: organization } }))).signingPolicies.filter((p) => p.maySubmit));
  async function load() {
    trouble = null;
    try {
      const [all] = await Promise.all([got(api.GET('/Api/v1/{organizationId}/Projects', { params: { path: organization } })), readPolicies()]);
      projects = all.projects.filter((p) => policies.some((q) => q.projectSlug === p.projectSlug));
      largest = all.largestFile;
      typed.projectSlug = place.query.get('project') ?? (typed.projectSlug || (projects[0]?.projectSlug ?? ''));
      await take(recall<File>(`${DRAFT} file`) ?? undefined, recall<File[]>(`${DRAFT} parts`) ?? []);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  const project = $derived(projects?.find((p) => p.projectSlug === typed.projectSlug));
  const choices = $derived(policies.filter((p) => p.projectSlug === typed.projectSlug));
  const policy = $derived(choices.find((p) => p.signingPolicyId === typed.policyId));
  const configuration = $derived(project?.artifactConfigurations.find((c) => (typed.configurationSlug ? c.artifactConfigurationSlug === typed.configurationSlug : c.isDefault)) ?? project?.artifactConfigurations[0]);
  const takes = $derived(t.newRequest.kinds[configuration?.element ?? ''] ?? titleFor(configuration?.element) ?? t.newRequest.otherKind);
  const approvers = $derived((policy?.approvers ?? []).filter((a) => a.userId !== me.userId).map(userLabel));
  $effect(() => {
    if (projects && !choices.some((p) => p.signingPolicyId === typed.policyId)) typed.policyId = choices.length === 1 ? (choices[0]?.signingPolicyId ?? '') : '';
  });
  $effect(() => {
    if (project && !project.artifactConfigurations.some((c) => c.artifactConfigurationSlug === typed.configurationSlug)) typed.configurationSlug = '';
  });

  // --- the file ---
  let file = $state.raw<File | null>(null);
  /** The files in the archive, if this page created it. */
  let parts = $state.raw<File[]>([]);
  let bundling = $state(false);
  let refused = $state<{ title: string; text: string } | null>(null);
  let digest: Promise<string> | null = null;
  let reading = $state(false);
  let stopper = new AbortController();

  /** Returns why the gateway would reject the file, so the user learns it before the upload. */
  async function refusal(one: File, under = configuration): Promise<string> {
    if (one.size > largest) return fill(t.newRequest.tooLargeText, { size: size(one.size), most: size(largest) });
    const kind = await kindOf(one);
    const named = { project: visible(project?.projectName), kind: takes, found: t.newRequest.found[kind] ?? '', pattern: visible(under?.fileName) };
    if (kindFor(under?.element) !== '' && kindFor(under?.element) !== kind) return fill(t.newRequest.wrongKindText, named);
    const pattern = under?.fileName;
    return pattern && !pattern.includes('${') && !fitsPattern(pattern, one.name) ? fill(t.newRequest.wrongName, named) : '';
  }

  /** The slug of the artifact configuration that this page selected because of the file's type. */
  let switchedTo = $state('');
  /** Selects another artifact configuration of the project if the current one rejects the file and the other is for its type. */
  async function selectMatchingConfiguration(one: File) {
    if ((await refusal(one)) === '') return;
    for (const other of project?.artifactConfigurations ?? []) {
      if (kindFor(other.element) === '' || (await refusal(one, other)) !== '') continue;
      typed.configurationSlug = switchedTo = other.artifactConfigurationSlug;
      return;
    }
  }

  /** A single ZIP archive is submitted as it is; any other selection is packed into one. */
  async function choose(files: FileList | undefined) {
    const [one, ...others] = files ?? [];
    if (!one || progress || bundling) return;
    if (!configuration?.multifileUpload || (others.length === 0 && parts.length === 0 && (await kindOf(one).catch(() => '')) === 'zip')) return take(one);
    const all = [...parts, one, ...others];
    const name = twice(all);
    const total = all.reduce((n, { size }) => n + size, 0);
    refused = null;
    if (name !== undefined) refused = { title: fill(t.newRequest.twice, { file: visible(name) }), text: t.newRequest.twiceText };
    else if (total > largest) refused = { title: t.newRequest.tooLargeTogether, text: fill(t.newRequest.tooLargeText, { size: size(total), most: size(largest) }) };
    if (refused) return undefined;
    bundling = true;
    try {
      await take(await bundle(all), all);
    } catch {
      refused = { title: t.newRequest.unreadable, text: '' };
    }
    bundling = false;
    return undefined;
  }

  async function take(one: File | undefined, made: File[] = []) {
    if (!one || progress) return;
    const why = await selectMatchingConfiguration(one).then(() => refusal(one)).catch(words);
    refused = why === '' ? null : { title: fill(one.size > largest ? t.newRequest.tooLarge : t.newRequest.wrongKind, { file: visible(one.name) }), text: why };
    if (why !== '') return;
    forget();
    file = one;
    parts = made;
    reading = true;
    digest = sha256Of(one, () => {}, stopper.signal);
    digest.then(() => (reading = false), () => (reading = false));
  }
  function forget() {
    stopper.abort();
    stopper = new AbortController();
    file = null;
    parts = [];
    digest = null;
    progress = null;
    hold('');
  }

  let over = $state(false);
  function drop(event: DragEvent) {
    event.preventDefault();
    over = false;
    void choose(event.dataTransfer?.files);
  }

  // --- submission ---
  let progress = $state<(Progress & { left: string }) | null>(null);
  let wrong = $state('');
  const FROZEN = 'signing.frozen';
  let busy = $state(false);

  function form(sha256: string, one: File): FormData {
    const data = new FormData();
    const fields: Record<string, string> = {
      SigningPolicyId: typed.policyId,
      ArtifactConfigurationId: configuration?.artifactConfigurationId ?? '',
      'UnsignedArtifactMetadata.FileName': one.name,
      'UnsignedArtifactMetadata.Sha256Hash': sha256,
      Description: typed.description.trim(),
      'Origin.RepositoryData.Url': typed.repository.trim(),
      'Origin.RepositoryData.BranchName': typed.branch.trim(),
      'Origin.RepositoryData.CommitId': typed.commit.trim(),
      'Origin.BuildData.Url': typed.build.trim(),
      ...Object.fromEntries((configuration?.parameters ?? []).map((p) => [`Parameters.${p.name}`, typed.parameters[p.name] ?? ''])),
    };
    for (const [name, value] of Object.entries(fields)) if (value !== '') data.set(name, value);
    return data;
  }

  function teller(one: File) {
    const began = Date.now();
    return (now: Progress) => {
      const rate = now.done / Math.max(1, Date.now() - began);
      progress = { ...now, left: now.done > 0 ? left(new Date(Date.now() + (one.size - now.done) / rate).toISOString()).words : '' };
    };
  }

  async function send(event: SubmitEvent) {
    event.preventDefault();
    if (busy) return;
    wrong = file ? '' : t.newRequest.fileMissing;
    if (!file || !digest) return;
    const one = file;
    const { signal } = stopper;
    busy = true;
    hold(t.newRequest.leave);
    try {
      if (policy?.frozen) await readPolicies(); // the freeze may have been lifted meanwhile
      if (policy?.frozen) throw new Refusal(403, FROZEN, '');
      const data = form(await digest, one);
      const body = { 'UnsignedArtifactMetadata.FileName': '', 'UnsignedArtifactMetadata.Sha256Hash': '' };
      const made = await got(api.POST('/Api/v1/{organizationId}/SigningRequests/SubmitWithoutArtifact', { params: { path: organization }, body, bodySerializer: () => data }));
      await sendFile(one, { organizationId: me.organizationId, requestId: made.signingRequestId }, teller(one), signal);
      hold('');
      sent = true;
      go(pathOf(made.webLink));
    } catch (cause) {
      const frozen = cause instanceof Refusal && cause.code === FROZEN;
      if (frozen) await readPolicies().catch(() => {}); // to show who froze it and why
      if (!signal.aborted) wrong = frozen && policy?.frozen ? fill(t.newRequest.stoppedTitle, { policy: visible(policy.signingPolicyName) }) : words(cause);
      progress = null;
    }
    hold('');
    busy = false;
  }
</script>

<svelte:head><title>{t.title(t.newRequest.title)}</title></svelte:head>
<svelte:window ondragover={(e) => e.preventDefault()} ondrop={drop} />

<div class="lead">
  <h1>{t.newRequest.title}</h1>
  <p class="soft"><Say text={t.newRequest.build} command={{ code: 'countersign submit' }} /></p>
</div>

{#if projects === null}
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else if projects.length === 0}
  <Blank icon="lock" title={t.newRequest.noneTitle} text={t.newRequest.none} />
{:else}
  <div class="release">
    <form onsubmit={send}>
      <section class="card" aria-labelledby="what">
        <h2 id="what">{t.newRequest.project}</h2>
        <div class="field">
          <label for="project" class="visually-hidden">{t.newRequest.project}</label>
          <select id="project" aria-describedby="project-hint" bind:value={typed.projectSlug}>
            {#each projects as p (p.projectId)}<option value={p.projectSlug}>{visible(p.projectName)}</option>{/each}
          </select>
          <p class="hint" id="project-hint"><bdi>{visible(project?.description)}</bdi> {t.newRequest.takes(takes, size(largest))}</p>
        </div>
        {#if (project?.artifactConfigurations.length ?? 0) > 1}
          <div class="field">
            <label for="configuration">{t.newRequest.configuration}</label>
            <select id="configuration" value={configuration?.artifactConfigurationSlug} onchange={(e) => (typed.configurationSlug = e.currentTarget.value)}>
              {#each project?.artifactConfigurations ?? [] as c (c.artifactConfigurationId)}<option value={c.artifactConfigurationSlug}>{visible(c.artifactConfigurationName)}</option>{/each}
            </select>
          </div>
        {/if}
      </section>

      <section class="card" aria-labelledby="who">
        <fieldset>
          <legend><h2 id="who">{t.newRequest.policy}</h2></legend>
          <div class="choices two">
            {#each choices as one (one.signingPolicyId)}<PolicyChoice policy={one} {me} bind:chosen={typed.policyId} />{/each}
          </div>
        </fieldset>
        {#if policy?.frozen}
          <div class="notice wait" role="status">
            <h3><Say text={t.newRequest.stoppedTitle} policy={policy.signingPolicyName} /></h3>
            <p class="small"><Say text={t.newRequest.stoppedText} name={policy.frozen.by} reason={policy.frozen.reason} /></p>
          </div>
        {/if}
      </section>

      <section class="card" aria-labelledby="which">
        <h2 id="which">{t.newRequest.file}</h2>
        {#if refused}
          <div class="notice bad" role="alert">
            <h3>{refused.title}</h3>
            <p>{refused.text}</p>
          </div>
        {/if}
        {#if file && switchedTo === configuration?.artifactConfigurationSlug}
          <div class="notice" role="status"><p><Say text={t.projects.request.switched} name={configuration.artifactConfigurationName} /></p></div>
        {/if}
        {#if file}
          <div class="upload">
            <div class="split">
              <b class="name"><Icon name="package" /> <bdi>{visible(file.name)}</bdi></b>
              <button class="quiet" type="button" onclick={forget}>{progress ? t.newRequest.stop : t.newRequest.remove}</button>
            </div>
            {#if progress}
              <progress value={progress.done} max={file.size} aria-label={t.newRequest.uploadLabel(visible(file.name))}></progress>
              <p class="small soft" role="status">{#if progress.waits}{t.newRequest.waiting}{:else}<Say text={t.newRequest.uploading} sent={size(progress.done)} all={size(file.size)} left={progress.left} />{/if}</p>
            {:else}
              <p class="small soft">{size(file.size)}{#if reading}. {t.newRequest.reading}{/if}</p>
            {/if}
            {#if parts.length > 0}<p class="small"><bdi>{visible(list(parts.map((p) => p.name)))}</bdi></p>{/if}
          </div>
        {/if}
        {#if !progress}
          <div class={['drop', over && 'over']} role="group" ondragenter={() => (over = true)} ondragleave={() => (over = false)}>
            <label for="file">{configuration?.multifileUpload ? (parts.length > 0 ? t.newRequest.more : t.newRequest.dropSeveral) : file ? t.newRequest.another : t.newRequest.drop}</label>
            <input id="file" type="file" multiple={configuration?.multifileUpload ?? false} onchange={(e) => choose(e.currentTarget.files ?? undefined)} />
            {#if bundling}<p class="small soft" role="status">{t.newRequest.bundling}</p>{/if}
          </div>
        {/if}
        <div class="field">
          <label for="news">{t.newRequest.news}</label>
          <textarea id="news" aria-describedby="news-hint" maxlength="5000" bind:value={typed.description}></textarea>
          <p class="hint" id="news-hint">{approvers.length > 0 ? t.newRequest.newsHint(visible(list(approvers))) : t.newRequest.newsHintNone}</p>
        </div>
        {#each configuration?.parameters ?? [] as p (p.name)}
          <Field label={p.name} required={p.required} placeholder={p.defaultValue} bind:value={() => typed.parameters[p.name] ?? '', (v) => (typed.parameters[p.name] = v)} />
        {/each}
        <details class="more">
          <summary><Icon name="chevron" /> {t.newRequest.origin}</summary>
          <div class="pair">
            <Field label={t.newRequest.repository} bind:value={typed.repository} />
            <Field label={t.newRequest.branch} bind:value={typed.branch} />
            <Field label={t.newRequest.commit} bind:value={typed.commit} />
            <Field label={t.newRequest.buildUrl} bind:value={typed.build} />
          </div>
        </details>
      </section>

      {#if wrong}<p class="problem" role="alert">{wrong}</p>{/if}
      <div class="actions">
        <button class="primary" aria-disabled={busy}>{busy ? t.newRequest.sending : policy && policy.quorum > 0 ? t.newRequest.sendForApproval : t.newRequest.send}</button>
      </div>
    </form>

    <aside class="aside" aria-labelledby="then">
      <section class="card stay">
        <h2 id="then">{t.newRequest.then}</h2>
        <ol class="steps">
          {#if policy && policy.quorum > 0}
            <li><Icon name="mail" /> <div><p><Say text={approvers.length === 1 ? t.newRequest.thenAskedOne : t.newRequest.thenAsked} names={list(approvers)} /></p> <p class="small">{t.newRequest.thenTime(duration(policy.approvalSeconds))}</p></div></li>
          {/if}
          <li><Icon name="sign" /> <div>{t.newRequest.thenSigned} {#if policy?.certificate}<p class="small"><Say text={t.newRequest.thenSignedWith} certificate={policy.certificate.name} /></p>{/if}</div></li>
          <li><Icon name="download" /> <div>{policy && policy.quorum > 0 ? t.newRequest.thenMail : t.newRequest.thenDownload} <p class="small">{t.newRequest.thenMailText}</p></div></li>
        </ol>
      </section>
    </aside>
  </div>
{/if}
