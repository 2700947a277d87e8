<!-- Edits who may read a project and who may change its artifact configurations.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { list } from '../../lib/format.ts';
  import { changesProjects } from '../../lib/may.ts';
  import { nameOf, type Names } from '../../lib/setup/names.ts';
  import { Attempt, Edited, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Meanwhile from './Meanwhile.svelte';
  import PeopleChoice from './PeopleChoice.svelte';

  let { me, entity, names, onsaved }: { me: Me; entity: Schemas['Project']; names: Names; onsaved: () => void } = $props();
  const form = (p: Schemas['Project']) => ({ configurators: p.configurators, readers: p.readers });
  const edited = new Edited(untrack(() => form(entity)));
  const saving = new Attempt(['configurators', 'readers']);
  let saved = $state('');
  $effect(() => {
    const newest = form(entity);
    untrack(() => edited.meet(newest));
  });
  const people = (slugs: string[]) => visible(list(slugs.map((slug) => nameOf(names, slug)))) || t.setup.people.nobody;

  async function save(event: SubmitEvent) {
    event.preventDefault();
    saved = '';
    const params = { path: { organizationId: me.organizationId, entityId: entity.id }, header: ifMatch(entity.revision) };
    const answer = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Projects/{entityId}', { params, body: edited.said })));
    if (answer) saved = isPending(answer) ? t.setup.waitsForKafka : t.states.saved;
    if (answer || saving.missed.length > 0) onsaved();
  }
</script>

<section class="card" aria-labelledby="access">
  <h2 id="access">{t.setup.access.title}</h2>
  {#if changesProjects(me)}
    <form onsubmit={save}>
      <PeopleChoice label={t.setup.fields['configurators'] ?? ''} hint={t.setup.access.configurators} {names} wrong={saving.wrong['configurators']} bind:chosen={edited.now.configurators} />
      <PeopleChoice label={t.setup.fields['readers'] ?? ''} hint={t.setup.access.readers} {names} wrong={saving.wrong['readers']} bind:chosen={edited.now.readers} />
      <Meanwhile changes={saving.missed} {names} />
      {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
      {#if edited.changed || saved}
        <div class="actions">{#if edited.changed}<button class="primary" aria-disabled={saving.busy}>{t.setup.access.save}</button>{/if} {#if saved && !edited.changed}<span role="status">{saved}</span>{/if}</div>
      {/if}
    </form>
  {:else}
    <dl class="facts small">
      <dt>{t.setup.fields['configurators']}</dt>
      <dd><bdi>{people(entity.configurators)}</bdi></dd>
      <dt>{t.setup.fields['readers']}</dt>
      <dd><bdi>{people(entity.readers)}</bdi></dd>
    </dl>
  {/if}
  <p class="small soft">{t.setup.access.anyway}</p>
</section>
