<!-- Shows a signing request: the facts needed for approval, its status, and how to verify it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { version } from '../lib/changes.ts';
  import { api, got, pathOf, sentence, words, type Contents, type Policy, type Request } from '../lib/client.ts';
  import type { Code, Intent } from '../lib/decide.ts';
  import { atTime, date, left, size } from '../lib/format.ts';
  import type { Wish } from '../lib/inside.ts';
  import { keep, recall } from '../lib/kept.ts';
  import { connection } from '../lib/live.svelte.ts';
  import { settled } from '../lib/router.svelte.ts';
  import { asksMe, heldBy, missing } from '../lib/standing.ts';
  import { stopPageOf } from '../lib/stops.ts';
  import { commonName } from '../lib/subject.ts';
  import { visible, visibleLines } from '../lib/text.js';
  import Again from '../parts/Again.svelte';
  import Changes from '../parts/Changes.svelte';
  import CodeField from '../parts/CodeField.svelte';
  import Digest from '../parts/Digest.svelte';
  import Files from '../parts/Files.svelte';
  import First from '../parts/First.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Past from '../parts/Past.svelte';
  import Proof from '../parts/Proof.svelte';
  import PasskeyNotice from '../parts/PasskeyNotice.svelte';
  import Question from '../parts/Question.svelte';
  import Quotes from '../parts/Quotes.svelte';
  import Say from '../parts/Say.svelte';
  import Signs from '../parts/Signs.svelte';
  import State from '../parts/State.svelte';
  import Stated from '../parts/Stated.svelte';
  import Stopped from '../parts/Stopped.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Warnings from '../parts/Warnings.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';
  import { userLabel } from '../lib/user.ts';

  let { me, place }: PageProps = $props();
  const path = untrack(() => ({ organizationId: place.parts['organizationId'] ?? '', requestId: place.parts['requestId'] ?? '' }));
  const key = `request ${path.requestId}`;
  let request = $state.raw(recall<Request>(key));
  let contents = $state.raw(recall<Contents>(`${key} contents`));
  let policies = $state.raw<Policy[]>([]);
  let trouble = $state.raw<unknown>(null);
  let said = $state('');
  let wrong = $state('');

  // --- loading and live updates ---
  const WAIT_S = 25;
  const PAUSE_MS = 3_000;
  const look = (waitSeconds: number) => got(api.GET('/Api/v1/{organizationId}/SigningRequests/{requestId}', { params: { path, query: { waitSeconds } } }));

  async function load() {
    const here = place;
    trouble = null;
    try {
      set(await look(0));
      policies = (await got(api.GET('/Api/v1/{organizationId}/SigningPolicies', { params: { path } }))).signingPolicies;
      settled(here);
    } catch (cause) {
      trouble = cause;
    }
  }
  function set(now: Request) {
    if (JSON.stringify(now) === JSON.stringify(request) && contents) return;
    const before = request?.workflowStatus;
    request = now;
    keep(key, now);
    if (now.workflowStatus !== before || !contents?.items.length) void inspect();
  }
  async function inspect() {
    contents = await got(api.GET('/Api/v1/{organizationId}/SigningRequests/{requestId}/Contents', { params: { path } })).catch(() => contents);
    keep(`${key} contents`, contents);
  }
  const someFiles = (query: Wish) => got(api.GET('/Api/v1/{organizationId}/SigningRequests/{requestId}/Contents', { params: { path, query } }));
  const pause = () => new Promise((done) => setTimeout(done, PAUSE_MS));
  onMount(() => {
    let here = true;
    void (async () => {
      await load();
      while (here && !request?.isFinalStatus) {
        if (document.visibilityState !== 'visible' || !request) await pause();
        else await look(WAIT_S).then((now) => here && set(now), pause);
      }
    })();
    return () => (here = false);
  });

  // --- actions ---
  let question = $state<Question>();
  let canceling = $state<HTMLDialogElement>();
  const name = $derived(visible(request?.fileName ?? request?.signingRequestId ?? ''));
  const policy = $derived(policies.find((p) => p.signingPolicyId === request?.signingPolicyId));
  const asked = $derived(request ? asksMe(request, me.userId) : false);
  const byCode = $derived(/email-token|passkey/.test(policy?.assurance ?? ''));
  const needsFactor = $derived(policy?.assurance === 'session+email-token' && me.session?.strong === false);
  const off = $derived(connection.lostAt !== null);
  const can = (what: 'cancel' | 'resend') => request?.actions?.includes(what) ?? false;
  const certificate = $derived(contents?.certificate);
  const signer = $derived(commonName(contents?.certificate?.subject) || (me.organizationName ?? ''));

  const ask = (intent: Intent, code: Code | null = null) => !off && request && question?.ask(intent, [request], code);
  /** On small screens the button floats over the page, where a thumb can hit it by accident. It then asks for a confirmation. */
  function approve(event: MouseEvent & { currentTarget: HTMLElement }) {
    const bar = event.currentTarget.parentElement;
    if (bar && getComputedStyle(bar).position === 'fixed') void ask('Approve');
    else if (!off && request) void question?.approve(request);
  }
  function decided(words: string) {
    said = words;
    void load();
  }
  async function command(what: 'Cancel' | 'Resend', then: string, body: { onlyMine?: boolean } = {}) {
    wrong = '';
    try {
      const params = { params: { path } };
      await got(what === 'Cancel' ? api.POST('/Api/v1/{organizationId}/SigningRequests/{requestId}/Cancel', { ...params, body: {} }) : api.POST('/Api/v1/{organizationId}/SigningRequests/{requestId}/Resend', { ...params, body }));
      said = then;
    } catch (cause) {
      wrong = words(cause);
    }
    canceling?.close();
  }

  // --- display text ---
  const held = $derived(request && !request.isFinalStatus ? heldBy(request) : '');
  const over = $derived(request?.keptUntil !== undefined && new Date(request.keptUntil).getTime() < Date.now());
  const time = $derived(left(request?.decideUntil));
  const denial = $derived(request?.approvals?.given.find((g) => g.decision === 'deny'));
  const outcome = $derived(request?.status === 'Completed' ? 'signed' : request?.isFinalStatus ? 'unsigned' : 'open');
</script>

<svelte:head><title>{t.title(request ? name : t.requests.title)}</title></svelte:head>

<!-- On wide screens this card is a side column. Otherwise it comes first, or last while a decision is pending. -->
{#snippet card(request: Request)}
  <aside class="aside" aria-labelledby="decision">
    <section class="card stay">
      <div class="head">
        <h2 id="decision" tabindex="-1">{asked ? t.request.yours : request.status === 'Completed' ? t.request.downloadTitle : t.request.approvalsTitle}</h2>
        {#if request.status === 'WaitingForApproval'}
          <p class="small">{#if time.short}<span class="state wait"><Icon name="clock" /> {time.words}</span>{:else}<span class="soft">{time.words}</span>{/if}</p>
        {:else if request.signedArtifactLink}
          <p class="small soft"><Say text={over ? t.request.gone : t.request.kept} date={date(request.keptUntil)} /></p>
        {/if}
      </div>
      {#if request.signedArtifactLink && !over}
        <a class="button primary" href={pathOf(request.signedArtifactLink)} download><Icon name="download" /> {t.request.download(size(request.signedFile?.size))}</a>
      {/if}
      {#if request.signedFile}<p class="small soft">{t.request.comparing} <Digest value={request.signedFile.sha256} /></p>{/if}
      {#if request.approvals && request.approvals.required > 0}
        <Signs approvals={request.approvals} {me} open={!request.isFinalStatus} />
        <Quotes approvals={{ ...request.approvals, given: request.approvals.given.filter((g) => !request.failure || g !== denial) }} />
      {:else if !request.signedFile}
        <p class="small soft">{t.request.neededNoTime}</p>
      {/if}
      {#if asked && policy?.assurance === 'passkey'}<PasskeyNotice status={me.account?.passkeys ? 'ready' : 'missing'} />{/if}
      {#if asked && needsFactor}
        <p class="notice wait small"><Say text={t.request.factorNeeded} add={{ href: '/profile#authenticator', text: t.request.factorAdd }} /></p>
      {:else if asked && byCode}
        <CodeField token={place.secret} {off} onread={ask} />
        <button class="quiet" onclick={() => command('Resend', t.projects.code.resent, { onlyMine: true })}>{t.projects.code.resend}</button>
        {#if said === t.projects.code.resent}<p class="small" role="status">{said}</p>{/if}
      {:else if asked}
        <div class="decide">
          <button class="deny" aria-disabled={off} onclick={() => ask('Deny')}>{t.request.deny}</button>
          <button class="approve" aria-disabled={off} onclick={approve}>{t.request.approve}</button>
        </div>
        <button class="quiet" aria-disabled={off} onclick={() => ask('Approve')}>{t.request.approveWithComment}</button>
      {/if}
      {#if asked && (needsFactor || byCode)}
        <div class="head form-section">
          <button class="deny" aria-disabled={off} aria-describedby="deny-hint" onclick={() => ask('Deny')}>{t.request.deny}</button>
          <p class="hint" id="deny-hint">{t.projects.code.denyHint}</p>
        </div>
      {/if}
      {#if request.isFinalStatus && request.unsignedArtifactLink && !over}<Again {me} {request} {policies} />{/if}
      <details class="more" hidden={!(request.unsignedArtifactLink && !over) && !can('resend') && !can('cancel')}>
        <summary><Icon name="chevron" /> {t.request.more}</summary>
        <ul class="small head">
          {#if request.unsignedArtifactLink && !over}<li><a href={pathOf(request.unsignedArtifactLink)} download>{t.request.downloadUnsigned}</a></li>{/if}
          {#if can('resend')}<li><button class="quiet" onclick={() => command('Resend', t.request.reminded)}>{t.request.remind}</button></li>{/if}
          {#if can('cancel')}<li><button class="quiet" onclick={() => canceling?.showModal()}>{t.request.cancel}</button></li>{/if}
        </ul>
      </details>
    </section>
  </aside>
{/snippet}

{#if !request}
  <h1 class="visually-hidden">{t.requests.title}</h1>
  {#if trouble}<Trouble cause={trouble} title={t.request.cannotTitle} again={load} />{:else}<Loading text={t.request.loading} />{/if}
{:else}
  {#if asked && !byCode}<a class="skip" href="#decision">{t.frame.skipToDecision}</a>{/if}
  <div class="lead">
    <ol class="trail" aria-label={t.frame.where}>
      <li><a href="/requests">{t.requests.title}</a></li>
      <li><a href="/requests?projectSlug={encodeURIComponent(request.projectSlug ?? '')}"><bdi>{visible(request.projectName)}</bdi></a></li>
    </ol>
    <div class="title-row">
      <h1><bdi>{name}</bdi></h1>
      <p role="status"><State {request} userId={me.userId} more={!asked && !request.isFinalStatus} /></p>
    </div>
    <p class="soft">
      {#if request.status === 'Completed'}
        <Say text={t.request.signedText} time={atTime(request.finishedAt)} name={{ strong: signer }} policy={{ strong: request.signingPolicyName ?? '' }} />
      {:else}
        <Say text={t.request.asked} who={{ user: request.submitter }} time={atTime(request.submittedAt)} policy={{ strong: request.signingPolicyName ?? '' }} />
        {#if request.status === 'WaitingForApproval'}<Say text={t.request.needed(missing(request.approvals))} time={atTime(request.decideUntil)} />{/if}
      {/if}
    </p>
  </div>
  <section class="card" aria-label={t.projects.request.summary}>
    <dl class="key-facts">
      <div><dt>{t.projects.request.id}</dt><dd><code class="mono" translate="no">{request.signingRequestId}</code></dd></div>
      {#if request.sha256}<div><dt>{t.projects.request.sha256}</dt><dd><Digest value={request.sha256} /></dd></div>{/if}
      {#if certificate}
        <div>
          <dt>{outcome === 'unsigned' ? t.projects.request.requestedCertificate : t.request.signedWith}</dt>
          <dd><Say text={t.request.signedWithText} certificate={certificate.name} name={signer} /></dd>
        </div>
      {/if}
    </dl>
  </section>
  {#if said && said !== t.projects.code.resent}<p class="notice good" role="status">{said}</p>{/if}
  {#if wrong}<p class="notice bad" role="alert">{wrong}</p>{/if}
  {#if request.frozen}
    <Stopped {me} frozen={request.frozen} page={stopPageOf(request.frozen, { ...request, ...(policy?.certificate && { certificate: policy.certificate }) })} />
  {:else if held}
    <p class="notice wait">{visible(held)}</p>
  {/if}
  {#if request.status === 'Completed' && certificate?.revoked}
    {#if request.afterRevocation}
      <div class="notice wait">
        <h2>{t.request.revokedTitle}</h2>
        <p><Say text={t.request.revokedLate} certificate={certificate.name} time={atTime(certificate.revoked)} reason={sentence(certificate.revocationReason ?? '')} /></p>
      </div>
    {:else}
      <div class="notice"><p><Say text={t.request.revokedBefore} certificate={certificate.name} time={atTime(certificate.revoked)} /></p></div>
    {/if}
  {/if}
  {#if request.failure}
    <div class={['notice', request.status === 'Failed' && 'bad']}>
      <h2>{t.request.why}</h2>
      {#if denial}
        <p><Say text={t.projects.request.deniedBy} who={{ user: denial }} /></p>
        {#if denial.comment}<p class="quote"><bdi class="pre">“{visibleLines(denial.comment)}”</bdi></p>{/if}
      {:else}
        <p>{visible(request.failure.message)}</p>
      {/if}
      {#each request.failure.details as detail, i (i)}<p class="small">{visible(detail)}</p>{/each}
      <p class="small soft mono">{visible(request.failure.code)}</p>
    </div>
  {/if}

  <div class="release">
    {#if !asked}{@render card(request)}{/if}
    <div>
      {#if request.status === 'Completed'}<Proof organizationId={path.organizationId} {request} />{/if}
      <Warnings source={request} />
      {#if contents?.lastSigned && contents.items.length > 0}
        <Changes now={{ items: contents.items, inside: contents.inside, size: request.size, origin: request.origin, sender: userLabel(request.submitter), certificate: contents.certificate?.name ?? '', last: contents.lastSigned }} />
      {:else if asked && contents && contents.items.length > 0}
        <First />
      {/if}
      {#if contents && (contents.items.length > 0 || !request.isFinalStatus)}<Files {contents} {outcome} more={someFiles} />{/if}
      <Stated {request} />
    </div>

    {#if asked}{@render card(request)}{/if}

    <div><Past organizationId={path.organizationId} {request} /></div>
  </div>
  <Question bind:this={question} {me} {signer} version={version(contents?.items[0])} ondone={decided} />
  <dialog class="confirm plain" bind:this={canceling} aria-labelledby="cancel-title">
    <form onsubmit={(e) => (e.preventDefault(), command('Cancel', t.request.canceledNow))}>
      <h2 id="cancel-title"><Say text={t.request.cancelQuestion} file={name} /></h2>
      <p>{t.request.cancelText}</p>
      <div class="actions">
        <button class="primary">{t.request.cancel}</button>
        <button type="button" onclick={() => canceling?.close()}>{t.request.cancelKeep}</button>
      </div>
    </form>
  </dialog>
{/if}
