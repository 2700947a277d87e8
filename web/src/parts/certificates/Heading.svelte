<!-- Shows the trail and the title of a page below the certificate list.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let { title, children }: { title: string; children?: Snippet } = $props();
</script>

<svelte:head><title>{t.title(visible(title))}</title></svelte:head>

<div class="lead">
  <ol class="trail" aria-label={t.frame.where}>
    <li><a href="/certificates">{t.setup.certificates}</a></li>
  </ol>
  <h1><bdi>{visible(title)}</bdi></h1>
  {@render children?.()}
</div>
