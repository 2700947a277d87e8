<!-- Edits a project's name, description and repository.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { Attempt, Edited, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Meanwhile from './Meanwhile.svelte';

  let { me, entity, onsaved }: { me: Me; entity: Schemas['Project']; onsaved: () => void } = $props();
  const form = (p: Schemas['Project']) => ({ name: p.name, description: p.description ?? '', repository: p.repository ?? '' });
  const edited = new Edited(untrack(() => form(entity)));
  const saving = new Attempt(['name', 'description', 'repository']);
  let saved = $state('');
  $effect(() => {
    const newest = form(entity);
    untrack(() => edited.meet(newest));
  });

  async function save(event: SubmitEvent) {
    event.preventDefault();
    saved = '';
    const params = { path: { organizationId: me.organizationId, entityId: entity.id }, header: ifMatch(entity.revision) };
    const answer = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Projects/{entityId}', { params, body: edited.said })));
    if (answer) saved = isPending(answer) ? t.setup.waitsForKafka : t.states.saved;
    if (answer || saving.missed.length > 0) onsaved();
  }
</script>

<section class="card" aria-labelledby="about">
  <details class="more">
    <summary><Icon name="chevron" /> <span id="about">{t.setup.project.about}</span></summary>
    <form onsubmit={save}>
      <Field label={t.setup.name} required maxlength={200} autocomplete="off" wrong={saving.wrong['name']} bind:value={edited.now.name} />
      <Field label={t.setup.fields['description'] ?? ''} hint={t.setup.project.descriptionHint} maxlength={2000} wrong={saving.wrong['description']} bind:value={edited.now.description} />
      <Field label={t.setup.fields['repository'] ?? ''} type="url" placeholder="https://" wrong={saving.wrong['repository']} bind:value={edited.now.repository} />
      <Meanwhile changes={saving.missed} />
      {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
      <div class="actions"><button class={{ primary: edited.changed }} aria-disabled={saving.busy || !edited.changed}>{t.states.save}</button> {#if saved && !edited.changed}<span role="status">{saved}</span>{/if}</div>
    </form>
  </details>
</section>
