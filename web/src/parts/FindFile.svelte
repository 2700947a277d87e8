<!-- Searches an archive for a file and shows what happens to it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { words } from '../lib/client.ts';
  import type { Found, Inside, Wish } from '../lib/inside.ts';
  import { t } from '../texts/index.ts';
  import FileRow from './FileRow.svelte';

  let { inside, release, more }: { inside: Inside; release: string; more: (wish: Wish) => Promise<Found> } = $props();
  const id = $props.id();
  let q = $state('');
  let found = $state.raw<Found | null>(null);
  let said = $state('');

  async function find(event: SubmitEvent) {
    event.preventDefault();
    const asked = q.trim();
    if (asked === '') return;
    try {
      const answer = await more({ q: asked });
      if (asked !== q.trim()) return;
      found = answer;
      said = t.inside.found(answer.found ?? 0, answer.items.length);
    } catch (cause) {
      said = words(cause);
    }
  }
</script>

<form class="find" onsubmit={find}>
  <div class="field">
    <label for="{id}-q">{t.inside.find}</label>
    <div class="split">
      <input id="{id}-q" type="search" autocomplete="off" bind:value={q} />
      <button>{t.inside.findDo}</button>
    </div>
  </div>
  <p class="small soft" role="status">{said}</p>
  {#if found && found.items.length > 0}
    <ul>{#each found.items as item, i (i)}<FileRow {item} {inside} {release} becomes />{/each}</ul>
  {/if}
</form>
