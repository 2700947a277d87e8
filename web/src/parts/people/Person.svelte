<!-- Shows a person or CI user: permissions, what depends on the user, and credentials.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { atTime, when } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import EntityActivity from '../activity/EntityActivity.svelte';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import { named, nameOf, tokensOf, type Directory, type User, type Written } from './directory.ts';
  import Effects from './Effects.svelte';
  import Forget from './Forget.svelte';
  import { Attempt, Edited } from '../../lib/form.svelte.ts';
  import Outcome from './Outcome.svelte';
  import { changesPerson, givesRoles } from '../../lib/may.ts';
  import Roles from './Roles.svelte';
  import TwoFactorBadge from './TwoFactorBadge.svelte';
  import UserTokens from './UserTokens.svelte';
  import { userLabel } from '../../lib/user.ts';

  interface Props {
    me: Me;
    user: User;
    all: Directory;
    written: Written | null | undefined;
    onchange: () => Promise<void>;
  }
  let { me, user, all, written, onchange }: Props = $props();
  const id = $props.id();
  const path = $derived({ organizationId: me.organizationId, userId: user.userId });
  const may = $derived(changesPerson(me, user));
  const responsible = $derived(user.responsible ? named(all, user.responsible) : '');

  const words = (of: User) => ({ name: of.name ?? '', email: of.email ?? '', responsible: of.responsible ?? '', roles: [...of.roles].sort() });
  const seen = $derived(user.revision === undefined ? {} : { 'If-Match': `"${user.revision}"` });
  const people = $derived(all.users.filter((u) => !u.isCi && !u.disabled));
  const sendsFor = $derived((all.policies ?? []).filter((p) => p.submitters.some((s) => s.userId === user.userId)));
  const draft = new Edited(untrack(() => words(user)));
  let closed = false; // The user may leave during a reload, and the props are then undefined.
  onDestroy(() => (closed = true));
  const saving = new Attempt();
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const body = draft.saidOrTakenBack as { name?: string; email?: string; responsible?: string; roles?: Schemas['Roles'] };
    const taken = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Users/{userId}', { params: { path, header: seen }, body })), ['name', 'email', 'responsible']);
    if (!taken && saving.missed.length === 0) return;
    await onchange();
    if (!closed) draft.meet(words(user));
  }

  let resets = $state(false);
  let until = $state('');
  const inviting = new Attempt();
  async function invite(event: SubmitEvent) {
    event.preventDefault();
    await inviting.make(async () => {
      until = (await got(api.POST('/Api/v1/{organizationId}/Users/{userId}/Invite', { params: { path }, body: resets ? { resetSecondFactor: true } : {} }))).invitedUntil;
      return {};
    });
    resets = false;
    await onchange();
  }
  const waits = $derived(user.invitedUntil !== undefined && new Date(user.invitedUntil) > new Date());
  const withdrawing = new Attempt();
  async function withdraw() {
    inviting.clear();
    await withdrawing.make(() => got(api.DELETE('/Api/v1/{organizationId}/Users/{userId}/Invite', { params: { path } })));
    await onchange();
  }
</script>

<article class="release" aria-labelledby="{id}-name">
  <form class="card" onsubmit={save}>
    <div class="head">
      <h2 id="{id}-name" class="chosen" tabindex="-1"><bdi>{visible(nameOf(user))}</bdi></h2>
      <p class="small soft">
        {#if user.isCi}<Say text={t.people.serverOf} who={responsible} />{:else if user.email}<bdi>{visible(user.email)}</bdi>.{/if}
        <Say text={t.people.shortName} slug={user.slug} />
      </p>
    </div>
    {#if user.secondFactor !== undefined}
      <p class="account-facts small">
        <span>{t.activity.users.twoFactor}: <TwoFactorBadge on={user.secondFactor} /></span>
        <span>{t.activity.users.signedIn} {when(user.lastSignInAt) || t.activity.users.never}</span>
      </p>
    {/if}
    {#if user.forgotten}
      <p>{t.people.isForgotten}</p>
    {:else}
      <fieldset disabled={!may} class="fields">
        <Field label={t.people.fullName} hint={user.isCi ? '' : t.people.nameHint} required maxlength={200} wrong={saving.wrong['name']} bind:value={draft.now.name} />
        {#if !user.isCi}
          <Field label={t.people.email} hint={t.people.addressHint} type="email" required maxlength={254} autocomplete="off" wrong={saving.wrong['email']} bind:value={draft.now.email} />
        {:else}
          <div class="field">
            <label for="{id}-who">{t.people.responsible}</label>
            <select id="{id}-who" required aria-describedby="{id}-who-hint" bind:value={draft.now.responsible}>
              {#if !people.some((u) => u.slug === draft.now.responsible)}<option value={draft.now.responsible}>{visible(responsible)}</option>{/if}
              {#each people as u (u.userId)}<option value={u.slug}>{visible(userLabel(u))}</option>{/each}
            </select>
            <p class={saving.wrong['responsible'] ? 'problem small' : 'hint'} id="{id}-who-hint">{saving.wrong['responsible'] ?? t.people.responsibleHint}</p>
          </div>
        {/if}
      </fieldset>
      {#if user.isCi}
        <details class="more" open={user.roles.length > 0}>
          <summary><Icon name="chevron" /> {t.people.rolesTitle}</summary>
          <Roles bind:roles={draft.now.roles} may={givesRoles(me)} folded />
        </details>
      {:else}
        <Roles bind:roles={draft.now.roles} may={givesRoles(me)} />
      {/if}
      <Outcome attempt={saving} />
      {#if may}
        <div class="actions"><button class="primary" aria-disabled={saving.busy}>{saving.missed.length > 0 ? t.people.saveOnTop : t.states.save}</button> <p class="small soft">{t.people.saveHint}</p></div>
      {:else}
        <p class="small soft">{t.people.notYours}</p>
      {/if}
    {/if}
  </form>
  <Effects {me} {user} {all} {written} {onchange} />
  <div>
    <EntityActivity {me} kind="Users" id={user.userId} revision={all} />
    {#if !user.isCi && !user.disabled && may}
      <form class="card" aria-labelledby="{id}-in" onsubmit={invite}>
        <div class="head">
          <h2 id="{id}-in">{t.people.inviteAgain}</h2>
          <p class="small soft"><Say text={t.people.inviteAgainText} email={user.email ?? ''} /></p>
          {#if waits}<p class="small"><Say text={t.people.inviteOpen} time={atTime(user.invitedUntil ?? '')} /></p>{/if}
        </div>
        <label class="choice"><input type="checkbox" bind:checked={resets} /> <span><b>{t.people.inviteReset}</b> <span class="small soft">{t.people.inviteResetText}</span></span></label>
        <Outcome attempt={inviting} saved={fill(t.people.inviteSent, { name: visible(nameOf(user)), time: atTime(until) })} />
        <Outcome attempt={withdrawing} saved={t.people.withdrawn} />
        <div class="actions">
          <button aria-disabled={inviting.busy}><Icon name="mail" /> {t.people.inviteAgainDo}</button>
          {#if waits}<button type="button" class="quiet" aria-disabled={withdrawing.busy} onclick={withdraw}>{t.people.withdraw}</button>{/if}
        </div>
      </form>
    {/if}
    <UserTokens {me} {user} tokens={tokensOf(all, user)} policies={sendsFor} may={may || user.responsible === me.slug} {onchange} />
    {#if !user.forgotten && !user.isCi && may && user.userId !== me.userId}<Forget {me} {user} needed={all.users.some((u) => u.responsible === user.slug && !u.disabled)} {onchange} />{/if}
  </div>
</article>
