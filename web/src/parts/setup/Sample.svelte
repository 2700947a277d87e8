<!-- Shows what an artifact configuration, saved or not, would sign in a sample file.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, words, type Contents } from '../../lib/client.ts';
  import { size } from '../../lib/format.ts';
  import { signatures, type Found, type Wish } from '../../lib/inside.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Inside from '../Inside.svelte';
  import Item from '../Item.svelte';

  let { organizationId, xml }: { organizationId: string; xml: string } = $props();
  let file = $state.raw<File | null>(null);
  let contents = $state.raw<Contents | null>(null);
  let tried = $state('');
  let wrong = $state('');
  let busy = $state(false);
  let over = $state(false);
  const given = $state<Record<string, string>>({});

  const attribute = (said: string, name: string) => new RegExp(`(?:^|\\s)${name}\\s*=\\s*(["'])(.*?)\\1`, 's').exec(said)?.[2] ?? '';
  /** The parameters that a submission would also have to provide. */
  const parameters = $derived(
    // The XML may be incomplete, so DOMParser is avoided: it would return a styled error page, which the Content Security Policy
    // blocks.
    [...xml.replace(/<!--[\s\S]*?-->/g, '').matchAll(/<parameter\s([^>]*)>/g)].map(([, said = '']) => ({
      name: attribute(said, 'name'),
      usual: attribute(said, 'default-value'),
      required: attribute(said, 'required') === 'true',
    })),
  );

  async function ask(query: Wish): Promise<Contents> {
    const data = new FormData();
    data.set('Xml', xml);
    for (const { name } of parameters) if (given[name]) data.set(`Parameters.${name}`, given[name]);
    if (file) data.set('Artifact', file);
    return got(
      api.POST('/Api/v1/{organizationId}/ArtifactConfigurations/Trial', {
        params: { path: { organizationId }, query },
        body: { Xml: '', Artifact: '' },
        bodySerializer: () => data,
        fetch: (request) => fetch(request), // no timeout, because a large file takes long
      }),
    );
  }
  const more = (wish: Wish): Promise<Found> => ask(wish);

  async function look(one: File | null | undefined) {
    if (!one || busy) return;
    file = one;
    busy = true;
    wrong = '';
    try {
      contents = await ask({});
      tried = xml;
    } catch (cause) {
      contents = null;
      wrong = words(cause);
    }
    busy = false;
  }
  function drop(event: DragEvent) {
    event.preventDefault();
    over = false;
    void look(event.dataTransfer?.files[0]);
  }
  const item = $derived(contents?.items[0]);
</script>

{#each parameters as p (p.name)}
  <Field label={p.name} required={p.required} placeholder={p.usual} bind:value={() => given[p.name] ?? '', (v) => (given[p.name] = v)} />
{/each}
<div class={['drop', over && 'over']} role="group" ondragenter={() => (over = true)} ondragleave={() => (over = false)} ondragover={(e) => e.preventDefault()} ondrop={drop}>
  <label for="sample">{file ? t.newRequest.another : t.newRequest.drop}</label>
  <input id="sample" type="file" onchange={(e) => look(e.currentTarget.files?.[0])} />
</div>
{#if file}
  <div class="split">
    <p class="small"><Icon name="package" /> <bdi>{visible(file.name)}</bdi> <span class="soft">{size(file.size)}</span></p>
    <button type="button" aria-disabled={busy} onclick={() => look(file)}>{t.setup.sample.again}</button>
  </div>
{/if}
<div role="status">
  {#if busy}<p class="small soft">{t.setup.sample.busy}</p>{/if}
  {#if wrong}<p class="problem">{wrong}</p>{/if}
  {#if contents && item}
    <p>{contents.inside ? t.mailed.items(contents.inside.files, signatures(contents)) : t.request.signatures(signatures(contents))}</p>
    {#if tried !== xml}<p class="small soft">{t.setup.sample.outdated}</p>{/if}
  {/if}
</div>
{#if contents && item}
  {#if contents.inside}
    <div class="files"><Inside {contents} {more} /></div>
  {:else}
    <ul class="items"><Item {item} /></ul>
  {/if}
{/if}
