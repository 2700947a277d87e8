<!-- Shows a key that still lacks its certificate: its CSR, and the form that adds the certificate.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, onMount } from 'svelte';
  import { awaitsCertificate, loadCertificates, loadKey, renewedBy, usesKey, waitForKey, type Certificate, type PoolKey } from '../lib/certificates/keys.ts';
  import { certificatePage, goWithMessage } from '../lib/certificates/navigation.ts';
  import { saveFile } from '../lib/certificates/pem.ts';
  import { sentence } from '../lib/client.ts';
  import { changesPolicies } from '../lib/may.ts';
  import { visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Heading from '../parts/certificates/Heading.svelte';
  import KeyProgress from '../parts/certificates/KeyProgress.svelte';
  import UploadForm from '../parts/certificates/UploadForm.svelte';
  import Command from '../parts/setup/Command.svelte';
  import Locked from '../parts/setup/Locked.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const text = t.certificates;
  let key = $state.raw<PoolKey | null>(null);
  let certificates = $state.raw<Certificate[]>([]);
  let trouble = $state.raw<unknown>(null);
  let copied = $state(false);
  const renews = $derived(key ? renewedBy(key, certificates) : undefined);
  const leaving = new AbortController();
  onDestroy(() => leaving.abort());

  async function load() {
    trouble = null;
    if (!changesPolicies(me)) return;
    try {
      const [first, all] = await Promise.all([loadKey(me, place.parts['key'] ?? ''), loadCertificates(me)]);
      const added = first.state === 'made' && !awaitsCertificate(first, all) ? all.find((c) => usesKey(c, first)) : undefined;
      certificates = all;
      if (leaving.signal.aborted) return;
      if (added) goWithMessage(certificatePage(added.slug), '');
      else await waitForKey(me, first, leaving.signal, (state) => (key = state));
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);

  async function copy(csr: string) {
    await navigator.clipboard.writeText(csr);
    copied = true;
  }
</script>

<Heading title={key?.certificateName ?? (renews ? text.renew.title(renews.name) : (key?.label ?? text.new))}>
  {#if key?.state === 'made'}
    <p class="certificate-badges">
      <span class="state badge wait"><Icon name="clock" /> {key.certificate ? text.key.ready : text.key.waiting}</span>
      <bdi class="soft">{visible(text.key.summary(key.label, key.type))}</bdi>
    </p>
  {/if}
</Heading>
{#if !changesPolicies(me)}
  <Locked {me} title={text.changeLocked} />
{:else if trouble}
  <Trouble cause={trouble} again={load} />
{:else if !key}
  <Loading />
{:else if key.state === 'asked'}
  <KeyProgress {key} />
{:else if key.state === 'failed'}
  <Blank bad icon="warn" title={text.key.failed} text={visible(sentence(key.failure?.message ?? ''))} />
{:else}
  {#if !key.certificate}
    {@const { request = '', label } = key}
    <section class="card certificate-form" aria-labelledby="csr">
      <h2 id="csr">{text.csr.title}</h2>
      <p>{text.csr.intro} {text.key.mayLeave}</p>
      <div class="actions">
        <button onclick={() => saveFile(request, `${label}.csr`)}><Icon name="download" /> {text.csr.download}</button>
        <button onclick={() => copy(request)}><Icon name="copy" /> {copied ? t.profile.copied : text.csr.copy}</button>
      </div>
      <details class="more">
        <summary><Icon name="chevron" /> {text.csr.show}</summary>
        <div class="parts">
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <pre class="code" translate="no" tabindex="0">{request}</pre>
          <p class="small">{text.csr.verify}</p>
          <Command line="countersign certificates csr {key.keyId} --trust root.pub" />
        </div>
      </details>
    </section>
  {/if}
  <section class="card certificate-form" aria-labelledby="upload">
    <h2 id="upload">{key.certificate ? text.upload.ownTitle : text.upload.title}</h2>
    <UploadForm {me} {key} {renews} />
  </section>
{/if}
