<!-- Creates or edits a webhook: its URL and events.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { api, got, type Me, type Project, type Schemas } from '../../lib/client.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import History from '../History.svelte';
  import Say from '../Say.svelte';
  import { proposeSlug } from './directory.ts';
  import { Attempt, Edited, isPending } from '../../lib/form.svelte.ts';
  import Outcome from './Outcome.svelte';

  type Webhook = Schemas['Webhook'];
  interface Props {
    me: Me;
    /** Null for a new webhook. */
    webhook: Webhook | null;
    taken: string[];
    projects: Project[];
    may: boolean;
    onchange: () => Promise<void>;
    /** Called with a message after the webhook is created or deleted, or the user cancels. */
    onleave: (said: string) => Promise<void>;
  }
  let { me, webhook, taken, projects, may, onchange, onleave }: Props = $props();
  const id = $props.id();
  const path = $derived({ organizationId: me.organizationId });
  const one = $derived({ path: { ...path, entityId: webhook?.id ?? '' }, header: { 'If-Match': `"${webhook?.revision ?? 0}"` } });

  const words = (w: Webhook | null) => ({
    name: w?.name ?? '',
    url: w?.url ?? '',
    statuses: [...(w?.statuses ?? [])] as string[],
    projects: [...(w?.projects ?? [])],
    disabled: w?.disabled ?? false,
  });
  const draft = new Edited(untrack(() => words(webhook)));
  let closed = false; // The user may leave during a reload, and the props are then undefined.
  onDestroy(() => (closed = true));
  /** Secrets are write-only and never shown. */
  let authorization = $state('');
  let secret = $state('');
  let slug = $state('');
  let chosen = $state(false);
  const saving = new Attempt();
  const removing = new Attempt();
  let box = $state<HTMLDialogElement>();
  const name = $derived(webhook?.name ?? '');

  const propose = () => {
    if (!webhook && !chosen) slug = proposeSlug(draft.now.name, taken, true);
  };
  const secrets = () => ({ ...(authorization && { authorization }), ...(secret && { secret }) });
  async function look() {
    await onchange();
    if (!closed) draft.meet(words(webhook));
  }
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const fields = ['slug', 'name', 'url', 'authorization', 'secret'];
    if (!webhook) {
      const { name: called, url, statuses, projects: of } = draft.now;
      const body = { slug: slug.trim(), name: called, url, ...secrets(), ...(statuses.length > 0 && { statuses: statuses as Webhook['statuses'] }), ...(of.length > 0 && { projects: of }) };
      let said = '';
      const made = await saving.make(async () => {
        const answer = await got(api.POST('/Api/v1/{organizationId}/Webhooks', { params: { path }, body }));
        said = isPending(answer) ? `${t.people.waitsTitle}. ${t.people.waitsText}` : fill(t.people.webhooks.made, { name: visible(answer.name) });
        return {};
      }, fields);
      if (made) await onleave(said);
      return;
    }
    const taken = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Webhooks/{entityId}', { params: one, body: { ...draft.saidOrTakenBack, ...secrets() } })), fields);
    if (taken) authorization = secret = '';
    if (taken || saving.missed.length > 0) await look();
  }
  async function remove(event: SubmitEvent) {
    event.preventDefault();
    const said = fill(t.people.webhooks.removed, { name: visible(name) });
    if (await removing.make(() => got(api.DELETE('/Api/v1/{organizationId}/Webhooks/{entityId}', { params: one })))) {
      box?.close();
      await onleave(removing.pending ? `${t.people.waitsTitle}. ${t.people.waitsText}` : said);
    } else if (removing.missed.length > 0) {
      await look();
    }
  }
</script>

<div class="fields opened">
  <form onsubmit={save} aria-label={name ? visible(name) : t.people.webhooks.add}>
    <fieldset disabled={!may} class="fields">
      <div class="pair wide">
        <Field label={t.people.webhooks.name} required maxlength={200} autocomplete="off" wrong={saving.wrong['name']} bind:value={draft.now.name} oninput={propose} />
        {#if !webhook}<Field label={t.people.slug} hint={t.people.slugHint} required maxlength={100} autocapitalize="none" autocomplete="off" spellcheck="false" wrong={saving.wrong['slug']} bind:value={slug} oninput={() => (chosen = slug !== '')} />{/if}
      </div>
      <Field label={t.people.webhooks.url} hint={t.people.webhooks.urlHint} type="url" required autocomplete="off" wrong={saving.wrong['url']} bind:value={draft.now.url} />
      <fieldset>
        <legend>{t.people.webhooks.statuses}</legend>
        <p class="hint">{t.people.webhooks.statusesHint}</p>
        <div class="options">
          {#each Object.entries(t.people.webhooks.statusNames) as [status, text] (status)}<label class="field inline"><input type="checkbox" value={status} bind:group={draft.now.statuses} /> {text}</label>{/each}
        </div>
      </fieldset>
      {#if projects.length > 0}
        <fieldset>
          <legend>{t.people.webhooks.projects}</legend>
          <p class="hint">{t.people.webhooks.projectsHint}</p>
          <div class="options">
            {#each projects as p (p.projectId)}<label class="field inline"><input type="checkbox" value={p.projectSlug} bind:group={draft.now.projects} /> <bdi>{visible(p.projectName)}</bdi></label>{/each}
          </div>
        </fieldset>
      {/if}
      {#if may}
        <div class="pair wide">
          <Field label={t.people.webhooks.authorization} hint={webhook ? t.people.webhooks.kept : t.people.webhooks.authorizationHint} type="password" autocomplete="off" wrong={saving.wrong['authorization']} bind:value={authorization} />
          <Field label={t.people.webhooks.secret} hint={webhook ? t.people.webhooks.kept : t.people.webhooks.secretHint} type="password" autocomplete="off" wrong={saving.wrong['secret']} bind:value={secret} />
        </div>
      {/if}
      {#if webhook}<label class="choice"><input type="checkbox" bind:checked={draft.now.disabled} /> <span><b>{t.people.webhooks.turnOff}</b> <span class="small soft">{t.people.webhooks.turnOffText}</span></span></label>{/if}
    </fieldset>
    <Outcome attempt={saving} />
    {#if may}
      <div class="actions">
        <button class="primary" aria-disabled={saving.busy}>{webhook ? (saving.missed.length > 0 ? t.people.saveOnTop : t.states.save) : t.people.webhooks.make}</button>
        <button type="button" onclick={() => onleave('')}>{t.states.cancel}</button>
        {#if webhook}<button type="button" class="deny" onclick={() => (removing.clear(), box?.showModal())}>{t.people.webhooks.remove}<span class="visually-hidden">{t.people.webhooks.removeWhat(visible(name))}</span></button>{/if}
      </div>
    {/if}
  </form>
  {#if webhook}
    <History {me} kind="Webhooks" id={webhook.id} />
  {/if}
</div>

<dialog class="confirm against" bind:this={box} aria-labelledby="{id}-question">
  <form onsubmit={remove}>
    <h2 id="{id}-question"><Say text={t.people.webhooks.removeQuestion} {name} /></h2>
    <p>{t.people.webhooks.removeText}</p>
    <Outcome attempt={removing} saved="" />
    <div class="actions">
      <button class="deny" aria-disabled={removing.busy}>{t.people.webhooks.remove}</button>
      <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
    </div>
  </form>
</dialog>
