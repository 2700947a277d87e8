<!-- Shows that the user may not see or change something, and who can grant access.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, type Me } from '../../lib/client.ts';
  import { t } from '../../texts/index.ts';
  import { fill } from '../../texts/index.ts';
  import { visible } from '../../lib/text.js';
  import Blank from '../Blank.svelte';

  let { me, title, back }: { me: Me; title: string; back?: { href: string; text: string } } = $props();
  // The organization's contact is optional.
  let contact = $state('');
  $effect(() => {
    const params = { params: { path: { organizationId: me.organizationId } } };
    void got(api.GET('/Api/v1/{organizationId}/Organization', params)).then((o) => (contact = o.contact ?? ''), () => {});
  });
</script>

<Blank icon="lock" {title} text={fill(contact ? t.setup.locked.contact : t.setup.locked.text, { me: visible(me.name ?? me.slug), contact: visible(contact) })}>
  {#if back}<div class="actions"><a class="button" href={back.href}>{back.text}</a></div>{/if}
</Blank>
