<!-- Shows the changes since the previous release. They have no color, because a change is neither good nor bad.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { compare, type This } from '../lib/changes.ts';
  import { date, list } from '../lib/format.ts';
  import { filesBefore, sum } from '../lib/inside.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import Say from './Say.svelte';

  let { now }: { now: This } = $props();
  const result = $derived(compare(now));
</script>

<section class="card" aria-labelledby="changed">
  <div class="head">
    <h2 id="changed"><Say text={t.request.changes} release={result.release} /></h2>
    <p class="small soft"><Say text={t.request.changesText} file={{ href: new URL(now.last.webLink, location.href).pathname, text: now.last.fileName }} date={date(now.last.signedAt)} /></p>
  </div>
  {#if now.inside || result.changes.length > 0}
    <dl class="changes">
      {#if now.inside}
        <dt>{t.request.filesInside}</dt>
        <dd>
          <del>{filesBefore(now.inside)}</del> <Icon name="arrow" /> <ins>{now.inside.files}</ins>
          <span class="small soft">{t.request.filesCount(sum(now.inside, 'new'), sum(now.inside, 'changed'), now.inside.removed?.files ?? 0)}</span>
        </dd>
      {/if}
      {#each result.changes as c (c.name)}
        <dt>{c.name}</dt>
        <dd>
          <del class={{ mono: c.mono }}><bdi>{visible(c.before || t.request.unnamed)}</bdi></del> <Icon name="arrow" /> <ins class={{ mono: c.mono }}><bdi>{visible(c.now || t.request.unnamed)}</bdi></ins>
          {#if c.link}<a href={c.link} target="_blank" rel="noopener noreferrer nofollow">{t.request.compare}<span class="visually-hidden">{t.request.compareWhat}{t.origin.newTab}</span></a>{/if}
        </dd>
      {/each}
    </dl>
  {/if}
  {#if result.same.length > 0}<p class="small soft"><Icon name="check" /> {t.request.same(list(result.same))}</p>{/if}
</section>
