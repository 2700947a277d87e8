<!-- Lists the signing certificates, and the keys that still lack their certificate.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { loadCertificates, loadKeys, pendingKeys, renewedBy, type Certificate, type PoolKey } from '../lib/certificates/keys.ts';
  import { certificatePage, consumeMessage, keyPage } from '../lib/certificates/navigation.ts';
  import { date, when } from '../lib/format.ts';
  import { manual } from '../lib/manual.ts';
  import { changesPolicies, seesConfiguration, stops } from '../lib/may.ts';
  import { settled } from '../lib/router.svelte.ts';
  import { loadDrafts, type Draft } from '../lib/setup/drafts.ts';
  import { loadStops, stopOfKey, stopPage, type Freeze } from '../lib/stops.ts';
  import { commonName } from '../lib/subject.ts';
  import { visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Status from '../parts/certificates/Status.svelte';
  import Locked from '../parts/setup/Locked.svelte';
  import Waiting from '../parts/setup/Waiting.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const text = t.certificates;
  const message = consumeMessage();
  let data = $state.raw<{ certificates: Certificate[]; pending: PoolKey[]; drafts: Draft[]; freezes: Freeze[] } | null>(null);
  let trouble = $state.raw<unknown>(null);

  async function load() {
    trouble = null;
    if (!seesConfiguration(me)) return;
    try {
      const [certificates, keys, drafts, freezes] = await Promise.all([loadCertificates(me), loadKeys(me), loadDrafts(me), loadStops(me)]);
      certificates.sort((a, b) => (a.details?.notAfter ?? '').localeCompare(b.details?.notAfter ?? ''));
      data = { certificates, pending: pendingKeys(keys, certificates), drafts: drafts.filter((d) => d.entities.some((e) => e.kind === 'Certificates')), freezes };
      settled(place);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  const issuer = (c: Certificate) => (c.details?.issuer === c.details?.subject ? text.selfSigned : text.issuedBy(visible(commonName(c.details?.issuer))));
  function keyStatus(key: PoolKey): string {
    if (key.state === 'asked') return text.key.inProgress;
    return key.certificate ? text.key.ready : text.key.waiting;
  }
</script>

<svelte:head><title>{t.title(t.setup.certificates)}</title></svelte:head>

{#if !seesConfiguration(me)}
  <h1 class="visually-hidden">{t.setup.certificates}</h1>
  <Locked {me} title={text.locked} />
{:else}
  <div class="lead with-actions">
    <div>
      <h1>{t.setup.certificates}</h1>
      <p class="soft">{text.intro} <a href={manual('how-to/admin/certificates')}>{text.manual}</a></p>
    </div>
    {#if changesPolicies(me)}<a class="button primary" href="/certificates/new/self-signed"><Icon name="plus" /> {text.new}</a>{/if}
  </div>
  {#if message}<p class="notice" role="status">{message}</p>{/if}

  {#if !data}
    {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
  {:else}
    {#each data.drafts as draft (draft.draftId)}<Waiting {me} {draft} ondiscard={load} />{/each}
    {#if data.certificates.length === 0}
      <Blank icon="certificate" title={text.none} text={text.noneText} />
    {:else}
      <section class="card sheet" aria-label={text.all}>
        <table class="list certificate-list">
          <thead>
            <tr><th scope="col">{t.setup.name}</th><th scope="col">{text.columns.status}</th><th scope="col">{text.purpose}</th><th scope="col">{text.expires}</th><th scope="col">{text.columns.actions}</th></tr>
          </thead>
          <tbody>
            {#each data.certificates as c (c.id)}
              {@const freeze = stopOfKey(data.freezes, data.certificates, c.slug)}
              <tr>
                <td class="first">
                  <a class="name" href={certificatePage(c.slug)}><bdi>{visible(c.name)}</bdi></a>
                  <span class="sub"><bdi>{visible(commonName(c.details?.subject))}</bdi> · <bdi>{issuer(c)}</bdi></span>
                </td>
                <td class="row">
                  <Status certificate={c} frozen={freeze !== undefined} />
                  {#if c.revoked}<span class="sub"><Say text={text.revocation.summary} time={when(c.revoked)} reason={c.revocationReason ?? ''} /></span>{/if}
                  {#if freeze}<span class="sub"><Say text={t.stop.who} name={freeze.by} reason={freeze.reason} /></span>{/if}
                  {#if c.details?.keyAlert}<span class="sub problem"><bdi>{visible(c.details.keyAlert)}</bdi></span>{/if}
                  {#if c.successor}<span class="sub">{c.details?.successorWarning ? text.successor.badgeWithWarning : text.successor.badge}</span>{/if}
                </td>
                <td data-label={text.purpose}>{c.purpose ? text.purposes[c.purpose] : ''}</td>
                <td class="when" data-label={text.expires}>{date(c.details?.notAfter)}</td>
                <td class="row">
                  <div class="actions">
                    {#if changesPolicies(me)}<a class="button quiet" href="{certificatePage(c.slug)}/renew">{text.renew.action}<span class="visually-hidden">{` (${visible(c.name)})`}</span></a>{/if}
                    {#if stops(me)}<a class="button quiet" href={stopPage('key', c.slug)}>{freeze ? t.stop.goOn : t.stop.ask}<span class="visually-hidden">{t.stop.askWhat(visible(c.name))}</span></a>{/if}
                  </div>
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      </section>
    {/if}

    {#if data.pending.length > 0}
      <h2 id="pending">{text.key.pending}</h2>
      <section class="card sheet" aria-labelledby="pending">
        <table class="list certificate-list">
          <thead>
            <tr><th scope="col">{t.setup.name}</th><th scope="col">{text.columns.status}</th><th scope="col">{text.columns.created}</th><th scope="col">{text.columns.actions}</th></tr>
          </thead>
          <tbody>
            {#each data.pending as key (key.keyId)}
              {@const renewed = renewedBy(key, data.certificates)}
              {@const name = visible(key.certificateName ?? renewed?.name ?? key.label)}
              <tr>
                <td class="first">
                  <b class="name"><bdi>{name}</bdi></b>
                  <span class="sub"><bdi>{visible(renewed ? text.key.renews(renewed.name) : text.key.summary(key.label, key.type))}</bdi></span>
                </td>
                <td class="row"><span class="state badge wait"><Icon name="clock" /> {keyStatus(key)}</span></td>
                <td class="when" data-label={text.columns.created}>{date(key.askedAt)}</td>
                <td class="row">
                  {#if changesPolicies(me)}<div class="actions"><a class="button quiet" href={keyPage(key.keyId)}>{text.upload.add}<span class="visually-hidden">{` (${name})`}</span></a></div>{/if}
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      </section>
    {/if}
  {/if}
{/if}
