<!-- Shows the "not found" page for an unknown URL.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import Blank from '../parts/Blank.svelte';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { place }: PageProps = $props();
</script>

<svelte:head><title>{t.title(t.states.missingTitle)}</title></svelte:head>

<h1 class="visually-hidden">{t.states.missingTitle}</h1>
<Blank icon="warn" title={t.states.missingTitle} text={t.states.missing}>
  <p class="small soft mono">{place.path}</p>
  <div class="actions"><a class="button" href="/">{t.states.toHome}</a></div>
</Blank>
