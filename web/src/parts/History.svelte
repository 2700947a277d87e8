<!-- Shows the change history of one entity, newest first. It is loaded when the user expands it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, words, type Me, type Schemas } from '../lib/client.ts';
  import { count, when } from '../lib/format.ts';
  import type { IconName } from '../lib/icons.ts';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import Say from './Say.svelte';
  import Fields from './people/Fields.svelte';
  import Told from './people/Told.svelte';

  interface Props {
    me: Me;
    /** The name in the API's routes, such as 'SigningPolicies'. */
    kind: 'Organization' | 'Users' | 'Groups' | 'Tokens' | 'Certificates' | 'Projects' | 'ArtifactConfigurations' | 'SigningPolicies' | 'Webhooks';
    id: string;
  }
  let { me, kind, id }: Props = $props();
  const [FIRST, MORE] = [5, 20];
  let open = $state(false);
  let changes = $state.raw<Schemas['Changes'] | null>(null);
  let next = $state('');
  let trouble = $state('');
  let busy = $state(false);

  async function load(of: string, cursor = '') {
    busy = true;
    trouble = '';
    try {
      const path = { organizationId: me.organizationId };
      const query = { log: 'true' as const, limit: cursor ? MORE : FIRST, ...(cursor && { cursor }) };
      const some = await (kind === 'Organization'
        ? got(api.GET('/Api/v1/{organizationId}/Organization/Activity', { params: { path, query } }))
        : got(api.GET('/Api/v1/{organizationId}/{kind}/{entityId}/Activity', { params: { path: { ...path, kind, entityId: of }, query } })));
      if (of !== id) return;
      changes = [...(cursor ? (changes ?? []) : []), ...some.changes];
      next = some.next ?? '';
    } catch (cause) {
      trouble = words(cause);
    }
    busy = false;
  }
  // Reload when the same page switches to another entity.
  $effect(() => {
    if (open) void load(id);
  });

  const pictures: Record<Schemas['Changes'][number]['change'], IconName> = { made: 'plus', changed: 'activity', removed: 'denied' };
</script>

<section class="card">
  <details class="more" bind:open>
    <summary><Icon name="chevron" /> {t.people.changes.title}</summary>
    {#if trouble}
      <p class="problem" role="alert">{trouble}</p>
    {:else if changes === null}
      <p class="small soft" role="status">{t.states.moment}</p>
    {/if}
    {#if changes}
      <ol class="steps">
        {#each changes as change (change.revision)}
          <li>
            <Icon name={pictures[change.change]} />
            <div>
              <span><Told {change} /></span>
              <Fields {change} />
              {#if change.signedBy?.length}<p class="small"><Say text={t.people.changes.signedBy} names={change.signedBy.join(', ')} /></p>{/if}
              <p class="small">{when(change.at)}{#if change.leaf !== undefined}&nbsp;· {t.people.changes.log(count(change.leaf))}{/if}</p>
            </div>
          </li>
        {/each}
      </ol>
      {#if next}<div class="actions"><button class="quiet" aria-disabled={busy} onclick={() => busy || void load(id, next)}>{t.people.changes.older}</button></div>{/if}
    {/if}
  </details>
</section>
