<!-- Offers the ways to get a certificate: self-signed, from a CA, from a PFX file, or for a key that is already in the HSM.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { loadCertificates, loadPools, type Certificate, type Pool } from '../lib/certificates/keys.ts';
  import { manual } from '../lib/manual.ts';
  import { changesPolicies } from '../lib/may.ts';
  import Field from '../parts/Field.svelte';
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
  const METHODS = ['self-signed', 'csr', 'pfx', 'existing'] as const;
  const method = $derived(METHODS.find((one) => one === place.parts['method']) ?? METHODS[0]);
  let data = $state.raw<{ pools: Pool[]; certificates: Certificate[] } | null>(null);
  let trouble = $state.raw<unknown>(null);
  const existing = $state({ label: '', pool: 'default' });

  async function load() {
    trouble = null;
    if (!changesPolicies(me)) return;
    try {
      const [pools, certificates] = await Promise.all([loadPools(me), loadCertificates(me)]);
      if (!pools.some((pool) => pool.name === existing.pool)) existing.pool = pools[0]?.name ?? existing.pool;
      data = { pools, certificates };
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(load);
</script>

<Heading title={text.new} />
{#if !changesPolicies(me)}
  <Locked {me} title={text.changeLocked} />
{:else}
  <nav class="tabs" aria-label={text.methodsLabel}>
    {#each METHODS as one (one)}<a href="/certificates/new/{one}" aria-current={one === method ? 'page' : undefined}>{text.methods[one]}</a>{/each}
  </nav>
  {#if !data}
    {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
  {:else}
    <section class="card certificate-form" aria-label={text.methods[method]}>
      <p class="soft">{text.methodHints[method]} <a href={manual('how-to/admin/certificates')}>{text.manual}</a></p>
      {#if method === 'existing'}
        <div class="pair">
          <Field label={text.keyLabel} maxlength={100} autocomplete="off" autocapitalize="none" spellcheck="false" bind:value={existing.label} />
          {#if data.pools.length > 1}
            <div class="field">
              <label for="{id}-pool">{text.pool}</label>
              <select id="{id}-pool" bind:value={existing.pool}>{#each data.pools as pool (pool.name)}<option>{pool.name}</option>{/each}</select>
            </div>
          {/if}
        </div>
        <UploadForm {me} key={{ label: existing.label.trim(), pool: existing.pool }} />
      {:else}
        <KeyForm {me} {method} {...data} />
      {/if}
    </section>
  {/if}
{/if}
