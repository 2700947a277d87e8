<!-- Shows a group's members and where it is referenced, and lets administrators delete it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { api, got, type Me } from '../../lib/client.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import History from '../History.svelte';
  import Say from '../Say.svelte';
  import { placesOf, type Directory, type Group, type Written } from './directory.ts';
  import { Attempt, Edited } from '../../lib/form.svelte.ts';
  import Members from './Members.svelte';
  import Outcome from './Outcome.svelte';
  import Places from './Places.svelte';
  import { changesPeople } from '../../lib/may.ts';

  interface Props {
    me: Me;
    group: Group;
    all: Directory;
    written: Written | null | undefined;
    onchange: () => Promise<void>;
    ongone: (said: string) => Promise<void>;
  }
  let { me, group, all, written, onchange, ongone }: Props = $props();
  const id = $props.id();
  const may = $derived(changesPeople(me));
  const params = $derived({ path: { organizationId: me.organizationId, entityId: group.id }, header: { 'If-Match': `"${group.revision}"` } });
  const places = $derived(written ? placesOf(all, written, group) : null);
  const nowhere = $derived(places !== null && Object.values(places).every((list) => list.length === 0));

  const words = (of: Group) => ({ name: of.name, members: of.members });
  const draft = new Edited(untrack(() => words(group)));
  let closed = false; // The user may leave during a reload, and the props are then undefined.
  onDestroy(() => (closed = true));
  const saving = new Attempt();
  const removing = new Attempt();
  let box = $state<HTMLDialogElement>();

  /** After a save or a conflict, reloads the group and reapplies the user's edits. */
  async function look() {
    await onchange();
    if (!closed) draft.meet(words(group));
  }
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const taken = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Groups/{entityId}', { params, body: draft.saidOrTakenBack })), ['name', 'members']);
    if (taken || saving.missed.length > 0) await look();
  }
  async function remove(event: SubmitEvent) {
    event.preventDefault();
    const name = visible(group.name);
    if (!(await removing.make(() => got(api.DELETE('/Api/v1/{organizationId}/Groups/{entityId}', { params }))))) {
      if (removing.missed.length > 0) await look();
      return;
    }
    box?.close();
    if (removing.pending) await onchange();
    else await ongone(fill(t.people.groupDeleted, { name }));
  }
</script>

<article class="release" aria-labelledby="{id}-name">
  <form class="card" onsubmit={save}>
    <div class="head">
      <h2 id="{id}-name" class="chosen" tabindex="-1"><bdi>{visible(group.name)}</bdi></h2>
      <p class="small soft">{t.people.groupText} <Say text={t.people.shortName} slug={group.slug} /></p>
    </div>
    <fieldset disabled={!may}><Field label={t.people.fullName} required maxlength={200} wrong={saving.wrong['name']} bind:value={draft.now.name} /></fieldset>
    <Members label={t.people.groupMembers} bind:members={draft.now.members} users={all.users} {may} wrong={saving.wrong['members']} />
    <Outcome attempt={saving} />
    {#if may}<div class="actions"><button class="primary" aria-disabled={saving.busy}>{saving.missed.length > 0 ? t.people.saveOnTop : t.states.save}</button></div>{/if}
  </form>
  <section class="card aside" aria-labelledby="{id}-where">
    <h2 id="{id}-where">{t.people.whereNamed}</h2>
    {#if written === undefined}
      <p class="small soft" role="status">{t.states.moment}</p>
    {:else if places === null}
      <p class="small">{t.people.whereHidden}</p>
    {:else if nowhere}
      <p class="small">{t.people.whereNowhere}</p>
    {:else}
      <ul class="rows small">
        <Places title={t.people.whereApproves} places={places.approves} />
        <Places title={t.people.sendsFor} places={places.sends} />
        <Places title={t.people.readsIn} places={places.reads} />
        <Places title={t.people.configuresIn} places={places.configures} />
      </ul>
    {/if}
    {#if may}
      {#if places !== null && !nowhere}
        <p class="small soft">{t.people.removeFirst}</p>
      {:else}
        <div class="actions"><button class="deny" onclick={() => (removing.clear(), box?.showModal())}>{t.people.deleteGroup}</button></div>
      {/if}
      {#if removing.pending}<Outcome attempt={removing} />{/if}
    {/if}
  </section>
  <div><History {me} kind="Groups" id={group.id} /></div>
</article>

<dialog class="confirm against" bind:this={box} aria-labelledby="{id}-question">
  <form onsubmit={remove}>
    <h2 id="{id}-question"><Say text={t.people.deleteGroupQuestion} name={group.name} /></h2>
    <p>{t.people.removeGroupText}</p>
    <Outcome attempt={removing} saved="" />
    <div class="actions">
      <button class="deny" aria-disabled={removing.busy}>{t.people.deleteGroup}</button>
      <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
    </div>
  </form>
</dialog>
