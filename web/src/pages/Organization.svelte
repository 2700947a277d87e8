<!-- Shows the organization's settings (name, contact, limits) and its webhooks.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Schemas } from '../lib/client.ts';
  import History from '../parts/History.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Stopped from '../parts/Stopped.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import SingleSignOn from '../parts/organizations/SingleSignOn.svelte';
  import type { User } from '../parts/people/directory.ts';
  import NoPermission from '../parts/people/NoPermission.svelte';
  import { seesConfiguration, stops } from '../lib/may.ts';
  import { loadStops, stopOf, stopPage, type Freeze } from '../lib/stops.ts';
  import Settings from '../parts/people/Settings.svelte';
  import Webhooks from '../parts/people/Webhooks.svelte';
  import Command from '../parts/setup/Command.svelte';
  import { manual } from '../lib/manual.ts';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  const params = $derived({ params: { path: { organizationId: me.organizationId } } });
  const sees = $derived(seesConfiguration(me));
  let organization = $state.raw<Schemas['Organization'] | null>(null);
  let users = $state.raw<User[]>([]);
  let stopped = $state.raw<Freeze | undefined>(undefined);
  let trouble = $state.raw<unknown>(null);

  async function load() {
    trouble = null;
    try {
      // Some users may see this page but not list users. The contact's slug is always available.
      users = await got(api.GET('/Api/v1/{organizationId}/Users', params)).then((a) => a.users, () => []);
      stopped = stopOf(await loadStops(me), 'organization');
      organization = await got(api.GET('/Api/v1/{organizationId}/Organization', params));
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(() => {
    if (sees) void load();
  });
</script>

<svelte:head><title>{t.title(t.people.organization.title)}</title></svelte:head>

<div class="lead with-actions">
  <div>
    <h1>{t.people.organization.title}</h1>
    {#if organization}<p class="soft"><Say text={t.people.organization.lead} name={organization.name} /></p>{/if}
  </div>
  {#if !stopped && stops(me)}<a class="button" href={stopPage('organization')}>{t.stop.askAll}</a>{/if}
</div>
{#if stopped}<Stopped {me} frozen={stopped} page={stopPage('organization')} />{/if}
{#if !sees}
  <NoPermission {me} title={t.people.closed.organization} />
{:else if organization}
  <section class="card organization-id" aria-labelledby="organization-id">
    <div class="head">
      <h2 id="organization-id">{t.organizations.id}</h2>
      <p class="small soft">{t.organizations.idHint} <a href={manual('how-to/ci/ci-integration')} target="_blank">{t.organizations.manual}</a></p>
    </div>
    <Command line={me.organizationId} />
  </section>
  <Settings {me} bind:organization {users} />
  <SingleSignOn />
  <Webhooks {me} named={place.path === '' ? '' : location.hash.slice(1)} />
  <History {me} kind="Organization" id={organization.id} />
{:else if trouble}
  <Trouble cause={trouble} again={load} />
{:else}
  <Loading />
{/if}
