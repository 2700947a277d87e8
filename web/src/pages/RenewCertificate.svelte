<!-- Starts the renewal of a certificate, with the same key, a new key or a PFX file.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { loadCertificates, loadPools, type Certificate, type Pool } from '../lib/certificates/keys.ts';
  import { manual } from '../lib/manual.ts';
  import { changesPolicies } from '../lib/may.ts';
  import Blank from '../parts/Blank.svelte';
  import Loading from '../parts/Loading.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Heading from '../parts/certificates/Heading.svelte';
  import KeyForm from '../parts/certificates/KeyForm.svelte';
  import UploadForm from '../parts/certificates/UploadForm.svelte';
  import Locked from '../parts/setup/Locked.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const id = $props.id();
  const text = t.certificates;
  const WAYS = ['sameKey', 'newKey', 'upload', 'pfx'] as const;
  let way = $state<(typeof WAYS)[number]>('sameKey');
  let data = $state.raw<{ pools: Pool[]; certificates: Certificate[] } | null>(null);
  let trouble = $state.raw<unknown>(null);
  const certificate = $derived(data?.certificates.find((c) => c.slug === place.parts['certificate']));
  // A revoked certificate keeps its chain, so that its signatures stay marked.
  const ways = $derived(certificate?.revoked ? WAYS.filter((one) => one === 'newKey' || one === 'pfx') : WAYS);
  const selfSigned = $derived(certificate?.details?.subject === certificate?.details?.issuer);

  async function load() {
    trouble = null;
    if (!changesPolicies(me)) return;
    try {
      const [pools, certificates] = await Promise.all([loadPools(me), loadCertificates(me)]);
      data = { pools, certificates };
      way = ways[0] ?? way;
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);
</script>

<Heading title={certificate ? text.renew.title(certificate.name) : text.renew.action} />
{#if !changesPolicies(me)}
  <Locked {me} title={text.changeLocked} />
{:else if !data}
  {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
{:else if !certificate}
  <Blank icon="certificate" title={text.missing} text={text.missingText} />
{:else}
  <section class="card certificate-form" aria-label={text.renew.action}>
    <p class="soft">{text.renew.intro} <a href={manual('how-to/admin/certificates#renewing-a-certificate')}>{text.manual}</a></p>
    <fieldset>
      <legend>{text.renew.method}</legend>
      <div class="choices">
        {#each ways as one (one)}
          <label class="choice"><input type="radio" name={id} value={one} bind:group={way} /> <span><b>{text.renew.ways[one]}</b> <span class="small soft">{text.renew.wayHints[one]}</span></span></label>
        {/each}
      </div>
    </fieldset>
    {#if way === 'upload'}
      <UploadForm {me} key={{ label: certificate.key, pool: certificate.pool ?? 'default' }} renews={certificate} />
    {:else}
      <KeyForm {me} method={way === 'pfx' ? 'pfx' : selfSigned ? 'self-signed' : 'csr'} {...data} renews={certificate} sameKey={way === 'sameKey'} />
    {/if}
  </section>
{/if}
