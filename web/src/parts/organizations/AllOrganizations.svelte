<!-- Lets an instance administrator list and create organizations.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Schemas } from '../../lib/client.ts';
  import { Attempt } from '../../lib/form.svelte.ts';
  import { when } from '../../lib/format.ts';
  import { manual } from '../../lib/manual.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import Loading from '../Loading.svelte';
  import Trouble from '../Trouble.svelte';
  import OrganizationFields, { emptyOrganization } from './OrganizationFields.svelte';

  type Organization = Schemas['OrganizationList']['organizations'][number];
  const text = t.organizations;
  const id = $props.id();
  let organizations = $state.raw<Organization[] | null>(null);
  let error = $state.raw<unknown>(null);
  let message = $state('');
  let values = $state(emptyOrganization());
  let dialog = $state<HTMLDialogElement>();
  let formKey = $state(0);
  const creating = new Attempt(Object.keys(emptyOrganization()));
  const inviting = new Attempt();

  async function load() {
    error = null;
    try {
      organizations = (await got(api.GET('/Api/v1/Organizations'))).organizations;
    } catch (cause) {
      error = cause;
    }
  }
  onMount(load);

  async function create(event: SubmitEvent) {
    event.preventDefault();
    const created = await creating.make(() => got(api.POST('/Api/v1/Organizations', { body: values })));
    if (!created) return;
    message = fill(created.invitedUntil ? text.created : text.createdUninvited, { name: visible(values.organizationName), address: visible(values.email) });
    dialog?.close();
    values = emptyOrganization();
    formKey++;
    await load();
  }

  async function resend(organization: Organization) {
    message = '';
    const params = { path: { entityId: organization.organizationId } };
    if (await inviting.make(() => got(api.POST('/Api/v1/Organizations/{entityId}/Invite', { params, body: {} })))) message = fill(text.resent, { name: visible(organization.organizationName) });
  }
</script>

<div class="lead with-actions">
  <div>
    <h2 id="{id}-title">{text.all}</h2>
    <p class="soft">{text.allText} <a href={manual('how-to/operate/organizations')} target="_blank">{text.manual}</a></p>
  </div>
  <button class="primary" onclick={() => (creating.clear(), dialog?.showModal())}><Icon name="plus" /> {text.add}</button>
</div>
{#if message}<p class="notice good" role="status">{message}</p>{/if}
{#if inviting.trouble}<p class="problem" role="alert">{inviting.trouble}</p>{/if}
{#if error}
  <Trouble cause={error} again={load} />
{:else if organizations}
  <div class="card sheet">
    <table class="list organizations" aria-labelledby="{id}-title">
      <thead>
        <tr>{#each Object.values(text.columns) as column (column)}<th scope="col">{column}</th>{/each}</tr>
      </thead>
      <tbody>
        {#each organizations as o (o.organizationId)}
          <tr>
            <td class="first"><b class="name"><bdi>{visible(o.organizationName)}</bdi></b> <span class="sub">{o.organizationSlug}</span></td>
            <td><span class={['state badge', !o.awaitsAdministrator && 'good']}><Icon name={o.awaitsAdministrator ? 'clock' : 'checked'} /> {o.awaitsAdministrator ? text.awaits : text.active}</span></td>
            <td class="when">{when(o.createdAt)}</td>
            <td class="row">{#if o.awaitsAdministrator}<div class="row-actions"><button class="quiet" onclick={() => resend(o)}>{text.resend}<span class="visually-hidden">{` (${visible(o.organizationName)})`}</span></button></div>{/if}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
{:else}
  <Loading />
{/if}

<dialog class="confirm plain" bind:this={dialog} aria-labelledby="{id}-new">
  <form onsubmit={create}>
    <h2 id="{id}-new">{text.add}</h2>
    {#key formKey}<OrganizationFields bind:values wrong={creating.wrong} />{/key}
    {#if creating.trouble}<p class="problem" role="alert">{creating.trouble}</p>{/if}
    <div class="actions">
      <button class="primary" aria-disabled={creating.busy}>{text.form.create}</button>
      <button type="button" onclick={() => dialog?.close()}>{t.states.cancel}</button>
    </div>
  </form>
</dialog>
