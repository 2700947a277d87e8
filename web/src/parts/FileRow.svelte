<!-- Shows a file in an archive and what is unusual, new or changed about it. Its name expands the details.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { version } from '../lib/changes.ts';
  import type { Item as OneItem } from '../lib/client.ts';
  import { size } from '../lib/format.ts';
  import { remarks, type Inside } from '../lib/inside.ts';
  import { useOutcome } from '../lib/signing-outcome.ts';
  import { brief, visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import Item from './Item.svelte';
  import Say from './Say.svelte';

  /** 'becomes' shows what happens to the file, for a row outside a group that states it. */
  let { item, inside, release, becomes = false }: { item: OneItem; inside: Inside; release: string; becomes?: boolean } = $props();
  const outcome = useOutcome();
  const shownRemarks = $derived(
    remarks(item, inside).flatMap((remark) => {
      if (remark.text !== t.inside.remarks.signatureReplaced || outcome() === 'open') return [remark];
      return outcome() === 'signed' ? [{ ...remark, text: t.projects.request.signatureWasReplaced }] : [];
    }),
  );
</script>

<li>
  <Icon name="file" />
  <details>
    <summary><b class="name"><bdi>{brief(item.path)}</bdi></b> <span class="size">{size(item.size)}</span></summary>
    <ul class="items"><Item {item} named={brief(item.path) !== visible(item.path)} /></ul>
  </details>
  {#if becomes && item.group}<p>{t.inside.becomes[item.group]}</p>{/if}
  {#each shownRemarks as remark (remark.text)}
    <p class="state wait odd"><Icon name="warn" /> <span><Say text={remark.text} name={remark.name} usual={remark.usual} {release} /></span></p>
  {/each}
  {#if item.change === 'new'}
    <p><span class="tag">{t.projects.request.added}</span> {#if version(item)}<Say text={t.request.versionIs} version={version(item)} />{/if}</p>
  {:else if item.before}
    <p><span class="tag">{t.projects.request.changed}</span> {#if version(item.before) && version(item) && version(item.before) !== version(item)}<Say text={t.request.beforeNow} before={version(item.before)} version={version(item)} />{/if}</p>
  {/if}
</li>
