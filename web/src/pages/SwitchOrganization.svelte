<!-- Signs the user in to another organization. The new session replaces the current one in this browser.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, signedInAs, type Me } from '../lib/client.ts';
  import { announceSwitch, rememberedOrganizations } from '../lib/memberships.ts';
  import SignIn from './SignIn.svelte';
  import type { GateProps } from '../pages.ts';

  let { place }: GateProps = $props();
  const organizationId = $derived(place.parts['organizationId'] ?? '');
  let form = $state.raw<{ email: string; organizationName: string } | null>(null);

  function enter() {
    announceSwitch();
    // Only a request's page is accepted, so that a link cannot redirect the user to another site.
    const next = place.query.get('next') ?? '';
    location.replace(/^\/web\/[\w/-]+$/i.test(next) ? next : '/');
  }

  async function nameOfTarget(me: Me) {
    const listed = await got(api.GET('/Api/v1/Me/Organizations')).then((answer) => answer.organizations, () => []);
    return [...listed, ...rememberedOrganizations(me)].find((o) => o.organizationId === organizationId)?.organizationName ?? '';
  }

  onMount(async () => {
    // A wrong password on this page must not count as the end of the current session.
    signedInAs(null);
    const me = await got(api.GET('/Api/v1/Me')).catch(() => null);
    // An identity provider returns to this page after the sign-in.
    if (me?.organizationId === organizationId) enter();
    else form = { email: me?.email ?? '', organizationName: me ? await nameOfTarget(me) : '' };
  });
</script>

{#if form}<SignIn {organizationId} {...form} onenter={enter} />{/if}
