<!-- Edits a list of users and groups, with a remove button for each and a menu to add more.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { tick } from 'svelte';
  import { nameOf, type Named, type Names } from '../../lib/setup/names.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  interface Props {
    label: string;
    hint?: string;
    names: Names;
    chosen: string[];
    /** Whether CI users are offered. They cannot be approvers. */
    servers?: boolean;
    wrong?: string | undefined;
    /** The value in effect, if the selection differs from it. */
    before?: string;
  }
  let { label, hint = '', names, chosen = $bindable(), servers = true, wrong, before = '' }: Props = $props();
  const id = $props.id();
  let next = $state('');
  let box = $state<HTMLElement>();

  const open = $derived(names.all.filter((n) => !chosen.includes(n.slug) && !n.gone && (servers || n.kind !== 'server')));
  const kinds: [Named['kind'], string][] = [
    ['person', t.setup.people.people],
    ['group', t.setup.people.groups],
    ['server', t.setup.people.servers],
  ];

  function add() {
    const slug = next.trim().toLowerCase();
    if (slug !== '' && !chosen.includes(slug)) chosen = [...chosen, slug];
    next = '';
  }
  /** Submitting the form also adds a user who is selected but not added yet. */
  function addBeforeSubmit(event: Event) {
    if (box && event.target instanceof Node && event.target.contains(box)) add();
  }
  async function remove(slug: string) {
    chosen = chosen.filter((one) => one !== slug);
    await tick();
    box?.focus(); // the focused button was removed
  }
</script>

<svelte:document onsubmitcapture={addBeforeSubmit} />

<fieldset class="field" aria-describedby={hint || wrong || before ? `${id}-more` : undefined}>
  <legend tabindex="-1" bind:this={box}>{label}</legend>
  {#if chosen.length > 0}
    <ul class="people">
      {#each chosen as slug (slug)}
        {@const name = visible(nameOf(names, slug))}
        <li><bdi>{name}</bdi> <button type="button" aria-label={t.setup.people.remove(name)} onclick={() => remove(slug)}><Icon name="cross" /></button></li>
      {/each}
    </ul>
  {/if}
  <div class="take">
    {#if names.complete}
      <select aria-label={t.setup.people.who(label)} bind:value={next}>
        <option value="">{t.setup.people.choose}</option>
        {#each kinds as [kind, title] (kind)}
          {@const some = open.filter((n) => n.kind === kind)}
          {#if some.length > 0}
            <optgroup label={title}>
              {#each some as n (n.slug)}<option value={n.slug}>{visible(n.name)}</option>{/each}
            </optgroup>
          {/if}
        {/each}
      </select>
    {:else}
      <input aria-label={t.setup.people.short(label)} list="{id}-known" autocapitalize="none" autocomplete="off" spellcheck="false" placeholder={t.setup.people.shortName} bind:value={next} onkeydown={(e) => e.key === 'Enter' && (e.preventDefault(), add())} />
      <datalist id="{id}-known">{#each open as n (n.slug)}<option value={n.slug}>{visible(n.name)}</option>{/each}</datalist>
    {/if}
    <button type="button" aria-disabled={next === ''} onclick={add}><Icon name="plus" /> {t.setup.people.add}</button>
  </div>
  <div id="{id}-more">
    {#if wrong}<p class="problem small">{wrong}</p>{:else if hint}<p class="hint">{hint}</p>{/if}
    {#if before}<p class="hint">{t.setup.before}: <bdi>{visible(before)}</bdi></p>{/if}
  </div>
</fieldset>
