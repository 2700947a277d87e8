<!-- Shows that the user may not see a page, and who can grant access.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Me } from '../../lib/client.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import Blank from '../Blank.svelte';

  let { me, title }: { me: Me; title: string } = $props();
  const name = $derived(visible(me.name ?? me.slug));
  let contact = $state('');

  // All users may see the organization's contact. Without one, the message refers to administrators.
  onMount(async () => {
    const params = { params: { path: { organizationId: me.organizationId } } };
    const slug = (await got(api.GET('/Api/v1/{organizationId}/Organization', params)).catch(() => null))?.contact;
    if (!slug || slug === me.slug) return;
    const policies = await got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params)).then((a) => a.signingPolicies, () => []);
    contact = policies.flatMap((p) => p.submitters).find((s) => s.slug === slug)?.name ?? slug;
  });
</script>

<Blank icon="lock" {title} text={contact ? fill(t.people.closed.ask, { me: name, contact: visible(contact) }) : t.people.closed.text(name)} />
