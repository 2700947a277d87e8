<!-- Shows the old and new values of a change. A creation or deletion has only one side and is collapsed.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Schemas } from '../../lib/client.ts';
  import { label, visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import { differing, inLines, isLong, said } from './values.ts';

  let { change }: { change: Schemas['Changes'][number] } = $props();
  const both = $derived(change.change === 'changed');
  const name = (field: string) => t.people.changes.fields[field] ?? label(field);
</script>

{#snippet lines(before: string, after: string)}
  {@const [was, is] = differing(before, after)}
  <div class="code">{#if was}<del class="pre">{inLines(was)}</del>{/if}{#if was && is}<br />{/if}{#if is}<ins class="pre">{inLines(is)}</ins>{/if}</div>
{/snippet}
{#snippet values()}
  <dl class="changes small">
    {#each change.fields as f (f.field)}
      <dt>{name(f.field)}</dt>
      <dd>
        {#if f.before === undefined && f.after === undefined}
          {t.people.changes.hidden}
        {:else if isLong(f.before ?? '') || isLong(f.after ?? '')}
          {@render lines(f.before ?? '', f.after ?? '')}
        {:else if both}
          <del><bdi>{visible(said(f.field, f.before))}</bdi></del> <Icon name="arrow" /> <ins><bdi>{visible(said(f.field, f.after))}</bdi></ins>
        {:else}
          <bdi>{visible(said(f.field, f.after ?? f.before))}</bdi>
        {/if}
      </dd>
    {/each}
  </dl>
{/snippet}

{#if change.fields.length > 0}
  {#if both}
    {@render values()}
  {:else}
    <details class="more">
      <summary><Icon name="chevron" /> {t.people.changes.details}<span class="visually-hidden">{` (${visible(change.slug)})`}</span></summary>
      {@render values()}
    </details>
  {/if}
{/if}
