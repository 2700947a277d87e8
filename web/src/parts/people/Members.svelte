<!-- Lists the members of a group, with controls to add and remove them.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import { type User } from './directory.ts';
  import { userLabel } from '../../lib/user.ts';

  interface Props {
    label: string;
    /** The members' slugs. */
    members: string[];
    users: User[];
    may?: boolean;
    wrong?: string | undefined;
  }
  let { label, members = $bindable(), users, may = true, wrong }: Props = $props();
  const id = $props.id();
  let next = $state('');
  const others = $derived(users.filter((u) => !members.includes(u.slug) && !u.disabled));
  const name = (slug: string) => visible(userLabel(users.find((u) => u.slug === slug)) || slug);

  function add() {
    if (next !== '') members = [...members, next];
    next = '';
  }
  /** Saving the form also adds a user who is selected but not added yet. */
  function addOnSubmit(select: HTMLSelectElement) {
    const form = select.form;
    form?.addEventListener('submit', add, { capture: true });
    return () => form?.removeEventListener('submit', add, { capture: true });
  }
</script>

<fieldset class="field" aria-describedby={wrong ? `${id}-wrong` : undefined}>
  <legend>{label}</legend>
  <ul class="people">
    {#each members as slug (slug)}
      <li><bdi>{name(slug)}</bdi>{#if may} <button type="button" aria-label={t.people.removeMember(name(slug))} onclick={() => (members = members.filter((m) => m !== slug))}>×</button>{:else}&emsp;{/if}</li>
    {:else}<li class="add soft small">{t.people.noMembers}</li>{/each}
  </ul>
  {#if wrong}<p class="problem small" id="{id}-wrong">{wrong}</p>{/if}
  {#if may && others.length > 0}
    <div class="field">
      <label for="{id}-next" class="small">{t.people.addMember}</label>
      <div class="beside">
        <select id="{id}-next" bind:value={next} {@attach addOnSubmit}>
          <option value="">{t.people.choose}</option>
          {#each others as u (u.userId)}<option value={u.slug}>{visible(userLabel(u))}</option>{/each}
        </select>
        <button type="button" onclick={add}>{t.people.add}</button>
      </div>
    </div>
  {/if}
</fieldset>
