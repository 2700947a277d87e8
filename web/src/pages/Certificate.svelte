<!-- Shows one certificate with its chain, policies, signatures and history, and offers its downloads and actions.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { loadCertificates, type Certificate } from '../lib/certificates/keys.ts';
  import { certificatePage, consumeMessage, goWithMessage } from '../lib/certificates/navigation.ts';
  import { firstCertificate, saveFile } from '../lib/certificates/pem.ts';
  import { api, got, sentence } from '../lib/client.ts';
  import { ifMatch } from '../lib/form.svelte.ts';
  import { date, when } from '../lib/format.ts';
  import { changesPolicies, seesConfiguration, stops } from '../lib/may.ts';
  import { settled } from '../lib/router.svelte.ts';
  import { loadDrafts, type Draft } from '../lib/setup/drafts.ts';
  import { loadStops, stopOfKey, stopPage, type Freeze } from '../lib/stops.ts';
  import { commonName } from '../lib/subject.ts';
  import { visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Digest from '../parts/Digest.svelte';
  import EntityActivity from '../parts/activity/EntityActivity.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Heading from '../parts/certificates/Heading.svelte';
  import Protection from '../parts/certificates/Protection.svelte';
  import RecentSignatures from '../parts/certificates/RecentSignatures.svelte';
  import Revocation from '../parts/certificates/Revocation.svelte';
  import Status from '../parts/certificates/Status.svelte';
  import SubjectChange from '../parts/certificates/SubjectChange.svelte';
  import Successor from '../parts/certificates/Successor.svelte';
  import Locked from '../parts/setup/Locked.svelte';
  import Remove from '../parts/setup/Remove.svelte';
  import Waiting from '../parts/setup/Waiting.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const text = t.certificates;
  const slug = $derived(place.parts['certificate'] ?? '');
  let message = $state(consumeMessage());
  let data = $state.raw<{ certificates: Certificate[]; drafts: Draft[]; freezes: Freeze[] } | null>(null);
  let trouble = $state.raw<unknown>(null);
  const certificate = $derived(data?.certificates.find((c) => c.slug === slug));
  const successor = $derived(data?.certificates.find((c) => c.slug === certificate?.successor));
  const freeze = $derived(data && certificate ? stopOfKey(data.freezes, data.certificates, slug) : undefined);

  async function load() {
    trouble = null;
    if (!seesConfiguration(me)) return;
    try {
      const [certificates, drafts, freezes] = await Promise.all([loadCertificates(me), loadDrafts(me), loadStops(me)]);
      data = { certificates, drafts: drafts.filter((d) => d.entities.some((e) => e.kind === 'Certificates' && e.slug === slug)), freezes };
      settled(place);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  async function reload(confirmation: string) {
    message = confirmation;
    await load();
  }
  async function remove(c: Certificate) {
    await got(api.DELETE('/Api/v1/{organizationId}/Certificates/{entityId}', { params: { path: { organizationId: me.organizationId, entityId: c.id }, header: ifMatch(c.revision) } }));
    goWithMessage('/certificates', text.deleted(visible(c.name)));
  }
</script>

<Heading title={certificate?.name ?? slug}>
  {#if certificate}
    <p class="certificate-badges">
      <Status {certificate} frozen={freeze !== undefined} />
      {#if certificate.purpose}<span class="tag plain">{text.purposes[certificate.purpose]}</span>{/if}
      {#if certificate.details?.subject === certificate.details?.issuer}<span class="tag plain">{text.selfSigned}</span>{/if}
    </p>
  {/if}
</Heading>
{#if !seesConfiguration(me)}
  <Locked {me} title={text.locked} />
{:else if !data}
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else if !certificate}
  <Blank icon="certificate" title={text.missing} text={text.missingText} />
{:else}
  {@const { details, chain } = certificate}
  {#if message}<p class="notice" role="status">{message}</p>{/if}
  {#each data.drafts as draft (draft.draftId)}<Waiting {me} {draft} ondiscard={load} />{/each}
  {#if certificate.revoked}
    <p class="notice bad"><span><b>{text.status.revoked}</b> <Say text={text.revocation.summary} time={when(certificate.revoked)} reason={certificate.revocationReason ?? ''} /></span></p>
  {:else if details?.problem}
    <p class="notice bad"><bdi>{visible(sentence(details.problem))}</bdi></p>
  {/if}
  {#if freeze}<p class="notice wait"><span><b>{t.state.stopped}</b> <Say text={t.stop.who} name={freeze.by} reason={freeze.reason} /></span></p>{/if}
  {#if details?.keyAlert}<p class="notice wait"><bdi>{visible(details.keyAlert)}</bdi></p>{/if}
  {#if successor}
    {@const later = new Date(certificate.takesOver ?? 0) > new Date()}
    <p class="notice"><span><Say text={later ? text.successor.planned : text.successor.done} name={{ href: certificatePage(successor.slug), text: visible(successor.name) }} when={t.time.on(date(certificate.takesOver))} /></span></p>
    <SubjectChange current={details?.subject} next={successor.details?.subject} />
  {/if}

  {#if changesPolicies(me) || stops(me)}
    <div class="actions">
      {#if changesPolicies(me)}<a class="button" href="{certificatePage(slug)}/renew">{text.renew.action}</a>{/if}
      {#if stops(me)}<a class="button" href={stopPage('key', slug)}>{freeze ? t.stop.goOn : t.stop.ask}</a>{/if}
      {#if changesPolicies(me)}
        {#if data.certificates.length > 1}<Successor {me} {certificate} others={data.certificates.filter((c) => c !== certificate)} ondone={reload} />{/if}
        <Revocation {me} {certificate} ondone={reload} />
        {#if details?.usedBy.length === 0}<Remove name={visible(certificate.name)} text={text.deleteText} label={text.delete} remove={() => remove(certificate)} />{/if}
      {/if}
    </div>
  {/if}

  <section class="card" aria-labelledby="details">
    <h2 id="details">{text.details}</h2>
    <dl class="certificate-facts">
      <dt>{text.subject}</dt>
      <dd><bdi>{visible(details?.subject)}</bdi></dd>
      <dt>{text.issuer}</dt>
      <dd><bdi>{visible(details?.issuer)}</bdi></dd>
      <dt>{text.validFrom}</dt>
      <dd>{date(details?.notBefore)}</dd>
      <dt>{text.expires}</dt>
      <dd>{date(details?.notAfter)}</dd>
      <dt>{text.serialNumber}</dt>
      <dd class="mono">{details?.serialNumber}</dd>
      <dt>{text.fingerprint}</dt>
      <dd><Digest value={details?.sha256 ?? ''} /></dd>
      <dt>{text.thumbprint}</dt>
      <dd><Digest value={details?.sha1 ?? ''} /></dd>
      <dt>{text.keyType}</dt>
      <dd>{details?.keyType}</dd>
      <dt>{text.keyLabel}</dt>
      <dd><bdi>{visible(certificate.key)}</bdi></dd>
      <dt>{text.pool}</dt>
      <dd>{certificate.pool ?? 'default'}</dd>
    </dl>
    <div class="actions">
      <button onclick={() => saveFile(firstCertificate(chain).pem, `${slug}.pem`)}><Icon name="download" /> {text.download.pem}</button>
      <button onclick={() => saveFile(firstCertificate(chain).der, `${slug}.cer`)}><Icon name="download" /> {text.download.der}</button>
      <button onclick={() => saveFile(chain, `${slug}-chain.pem`)}><Icon name="download" /> {text.download.chain}</button>
    </div>
    {#if details?.subject === details?.issuer}<p class="hint">{text.selfSignedHint}</p>{/if}
  </section>

  <Protection {me} {certificate} onchange={load} />

  <div class="certificate-columns">
    <section class="card" aria-labelledby="chain">
      <h2 id="chain">{text.chain}</h2>
      <ol class="rows">
        {#each details?.chain ?? [] as link (link.sha256)}
          <li>
            <b class="name"><bdi>{visible(commonName(link.subject))}</bdi></b>
            <p class="small soft"><bdi>{link.subject === link.issuer ? text.selfSigned : text.issuedBy(visible(commonName(link.issuer)))}</bdi> · {text.expires} {date(link.notAfter)}</p>
          </li>
        {/each}
      </ol>
    </section>
    <section class="card" aria-labelledby="policies">
      <h2 id="policies">{text.policies}</h2>
      <ul class="rows">
        {#each details?.usedBy ?? [] as use (`${use.project}/${use.signingPolicy}`)}
          <li><a href="/projects/{use.project}/policies/{use.signingPolicy}"><bdi>{visible(use.project)} / {visible(use.signingPolicy)}</bdi></a></li>
        {:else}
          <li class="soft">{text.noPolicies}</li>
        {/each}
      </ul>
      {#if details?.usedBy.length && changesPolicies(me)}<p class="hint">{text.deleteBlocked}</p>{/if}
    </section>
  </div>

  <RecentSignatures {me} {slug} />
  <EntityActivity {me} kind="Certificates" id={certificate.id} revision={certificate.revision} />
{/if}
