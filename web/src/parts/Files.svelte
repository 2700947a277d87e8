<!-- Shows the artifact to be signed and its contents.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Contents } from '../lib/client.ts';
  import { size } from '../lib/format.ts';
  import { signatures, type Found, type Wish } from '../lib/inside.ts';
  import { provideOutcome, type SigningOutcome } from '../lib/signing-outcome.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import Inside from './Inside.svelte';
  import Item from './Item.svelte';
  import ReplacedSignature from './ReplacedSignature.svelte';

  let { contents, outcome, more }: { contents: Contents; outcome: SigningOutcome; more: (wish: Wish) => Promise<Found> } = $props();
  const file = $derived(contents.items[0]);
  provideOutcome(() => outcome);
</script>

<section class="card" aria-labelledby="inside">
  <div class="head">
    <h2 id="inside">{t.request.what}</h2>
    <p class="small soft">{outcome === 'unsigned' ? t.projects.request.notSigned : file ? t.request.signatures(signatures(contents)) : t.request.notYet}</p>
  </div>
  {#if file}
    <ReplacedSignature item={file} />
    <div class="files">
      <ul>
        <li class="whole">
          <Icon name={contents.inside ? 'package' : 'file'} /> <b class="name"><bdi>{visible(file.path)}</bdi></b> <span class="size">{size(file.size)}</span>
          <div>
            <details class="more">
              <summary><Icon name="chevron" /> {t.request.details}</summary>
              <ul class="items"><Item item={file} /></ul>
            </details>
          </div>
        </li>
      </ul>
      <Inside {contents} done={outcome !== 'open'} {more} />
    </div>
  {/if}
</section>
