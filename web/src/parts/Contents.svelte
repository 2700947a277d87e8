<!-- What would be signed, for somebody who sees this page once: everything about a file, an overview of an archive.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Contents } from '../lib/client.ts';
  import { signatures, type Found, type Wish } from '../lib/inside.ts';
  import { t } from '../texts/index.ts';
  import Inside from './Inside.svelte';
  import Item from './Item.svelte';
  import ReplacedSignature from './ReplacedSignature.svelte';

  let { contents, more }: { contents: Contents; more: (wish: Wish) => Promise<Found> } = $props();
  const file = $derived(contents.items[0]);
</script>

{#if file}
  <section class="card" aria-labelledby="contents">
    <h2 id="contents">{t.request.what}</h2>
    <ReplacedSignature item={file} />
    {#if contents.inside}
      <p class="soft small">{t.mailed.items(contents.inside.files, signatures(contents))}</p>
      <div class="files"><Inside {contents} {more} /></div>
    {:else}
      <ul class="items"><Item item={file} /></ul>
    {/if}
  </section>
{/if}
