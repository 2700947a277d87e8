<!-- Edits the organization's name, contact and limits.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { visible } from '../../lib/text.js';
  import { who } from '../../lib/who.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import TwoFactorSetting from '../TwoFactorSetting.svelte';
  import { type User } from './directory.ts';
  import { Attempt, Edited, isPending } from '../../lib/form.svelte.ts';
  import Outcome from './Outcome.svelte';
  import { changesOrganization } from '../../lib/may.ts';
  import { userLabel } from '../../lib/user.ts';

  type Organization = Schemas['Organization'];
  /** 'users' are the possible contacts that the current user may see. */
  let { me, organization = $bindable(), users }: { me: Me; organization: Organization; users: User[] } = $props();
  const id = $props.id();
  const may = $derived(changesOrganization(me));
  const zones = ['UTC', ...Intl.supportedValuesOf('timeZone').filter((z) => z !== 'UTC')];

  const words = (o: Organization) => ({
    name: o.name,
    contact: o.contact ?? '',
    timeZone: o.timeZone ?? '',
    requireTwoFactor: o.requireTwoFactor ?? false,
    largestFile: o.largestFile ?? '',
    requestsPerDay: o.requestsPerDay?.toString() ?? '',
    retentionDays: o.retentionDays?.toString() ?? '',
  });
  const draft = new Edited(untrack(() => words(organization)));
  const attempt = new Attempt();
  const people = $derived(users.filter((u) => !u.isCi && !u.disabled));
  const contact = $derived(draft.now.contact);

  const params = () => ({ path: { organizationId: me.organizationId } });
  /** Numbers are entered as text and must be converted. */
  const body = () => Object.fromEntries(Object.entries(draft.saidOrTakenBack).map(([name, value]) => [name, ['requestsPerDay', 'retentionDays'].includes(name) && value !== null ? Number(value) : value]));
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const header = { 'If-Match': `"${organization.revision}"` };
    const taken = await attempt.make(async () => {
      const answer = await got(api.PUT('/Api/v1/{organizationId}/Organization', { params: { ...params(), header }, body: body() }));
      if (!isPending(answer)) {
        organization = answer;
        who.me = { ...me, organizationName: answer.name }; // the name is shown on every page
      }
      return answer;
    }, Object.keys(draft.now));
    if (attempt.missed.length > 0) organization = await got(api.GET('/Api/v1/{organizationId}/Organization', { params: params() }));
    if (taken || attempt.missed.length > 0) draft.meet(words(organization));
  }
</script>

<form class="card" onsubmit={save} aria-labelledby="{id}-title">
  <h2 id="{id}-title">{t.organizations.general}</h2>
  <fieldset disabled={!may} class="fields">
    <Field label={t.people.organization.name} hint={t.people.organization.nameHint} required maxlength={200} wrong={attempt.wrong['name']} bind:value={draft.now.name} />
    <div class="pair wide">
      <div class="field">
        <label for="{id}-contact">{t.people.organization.contact}</label>
        <select id="{id}-contact" aria-describedby="{id}-contact-hint" bind:value={draft.now.contact}>
          <option value="">{t.people.organization.nobody}</option>
          {#if contact && !people.some((u) => u.slug === contact)}<option value={contact}>{visible(contact)}</option>{/if}
          {#each people as u (u.userId)}<option value={u.slug}>{visible(userLabel(u))}</option>{/each}
        </select>
        <p class={attempt.wrong['contact'] ? 'problem small' : 'hint'} id="{id}-contact-hint">{attempt.wrong['contact'] ?? t.people.organization.contactHint}</p>
      </div>
      <div class="field">
        <label for="{id}-zone">{t.people.organization.zone}</label>
        <select id="{id}-zone" aria-describedby="{id}-zone-hint" bind:value={draft.now.timeZone}>
          <option value="">{t.people.organization.noZone}</option>
          {#if draft.now.timeZone && !zones.includes(draft.now.timeZone)}<option value={draft.now.timeZone}>{visible(draft.now.timeZone)}</option>{/if}
          {#each zones as z (z)}<option value={z}>{z.replaceAll('_', ' ')}</option>{/each}
        </select>
        <p class={attempt.wrong['timeZone'] ? 'problem small' : 'hint'} id="{id}-zone-hint">{attempt.wrong['timeZone'] ?? t.people.organization.zoneHint}</p>
      </div>
    </div>
    <TwoFactorSetting bind:checked={draft.now.requireTwoFactor} />
    <fieldset>
      <legend>{t.people.organization.limits}</legend>
      <div class="pair wide">
        <Field label={t.people.organization.largestFile} hint={t.people.organization.largestFileHint} autocomplete="off" spellcheck="false" wrong={attempt.wrong['largestFile']} bind:value={draft.now.largestFile} />
        <Field label={t.people.organization.requestsPerDay} hint={t.people.organization.requestsPerDayHint} inputmode="numeric" pattern="[0-9]*" autocomplete="off" wrong={attempt.wrong['requestsPerDay']} bind:value={draft.now.requestsPerDay} />
        <Field label={t.people.organization.retentionDays} hint={t.people.organization.retentionDaysHint} inputmode="numeric" pattern="[0-9]*" autocomplete="off" wrong={attempt.wrong['retentionDays']} bind:value={draft.now.retentionDays} />
      </div>
    </fieldset>
  </fieldset>
  <Outcome {attempt} />
  {#if may}
    <div class="actions"><button class="primary" aria-disabled={attempt.busy}>{attempt.missed.length > 0 ? t.people.saveOnTop : t.states.save}</button></div>
  {:else}
    <p class="small soft">{t.people.readOnly}</p>
  {/if}
</form>
