<!-- Lists the user's organizations for switching. Instance administrators also get all organizations of the installation.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Schemas } from '../lib/client.ts';
  import { rememberedOrganizations } from '../lib/memberships.ts';
  import { visible } from '../lib/text.js';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import AllOrganizations from '../parts/organizations/AllOrganizations.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me }: PageProps = $props();
  const text = t.organizations;
  let listed = $state.raw<Schemas['Memberships'] | null>(null);
  let error = $state.raw<unknown>(null);
  const remembered = $derived(listed?.addressConfirmed ? [] : rememberedOrganizations(me).filter((o) => o.organizationId !== me.organizationId));

  async function load() {
    error = null;
    try {
      listed = await got(api.GET('/Api/v1/Me/Organizations'));
    } catch (cause) {
      error = cause;
    }
  }
  onMount(load);
</script>

<svelte:head><title>{t.title(text.title)}</title></svelte:head>

<div class="lead">
  <h1>{text.title}</h1>
  <p class="soft">{text.lead}</p>
</div>
{#if listed}
  <section class="card" aria-labelledby="your-organizations">
    <h2 id="your-organizations">{text.yours}</h2>
    <ul class="rows">
      {#each [...listed.organizations, ...remembered] as o (o.organizationId)}
        {@const name = visible(o.organizationName ?? o.organizationId)}
        <li>
          <div class="split">
            <b class="name"><bdi>{name}</bdi></b>
            {#if o.organizationId === me.organizationId}
              <span class="state badge good"><Icon name="checked" /> {text.current}</span>
            {:else}
              <a class="button" href="/switch/{o.organizationId}">{text.switchTo}<span class="visually-hidden">{` (${name})`}</span></a>
            {/if}
          </div>
        </li>
      {/each}
    </ul>
    {#if !listed.addressConfirmed}<p class="small soft">{text.unconfirmed}</p>{/if}
    <p><a href="/switch">{text.another}</a></p>
  </section>
{:else if error}
  <Trouble cause={error} again={load} />
{:else}
  <Loading />
{/if}
{#if me.instanceAdministrator}<AllOrganizations />{/if}
