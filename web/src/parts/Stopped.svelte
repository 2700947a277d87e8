<!-- Shows a freeze: who applied it, why, and where to lift it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Me } from '../lib/client.ts';
  import { letsGoOn } from '../lib/may.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import Say from './Say.svelte';

  /** 'page' is the freeze's page, or '' if it is unknown. 'what' names the frozen item in a list of several. */
  let { me, frozen, page, what = '' }: { me: Me; frozen: { by: string; reason: string }; page: string; what?: string } = $props();
</script>

{#snippet link()}
  {#if page}<a href={page}>{letsGoOn(me) ? t.stop.goOn : t.stop.see}{#if what}<span class="visually-hidden">{t.stop.seeWhat(visible(what))}</span>{/if}</a>{/if}
{/snippet}

{#if what}
  <p class="small"><span class="state wait"><Icon name="stop" /> {t.state.stopped}</span> <Say text={t.stop.who} name={frozen.by} reason={frozen.reason} /> {@render link()}</p>
{:else}
  <div class="notice wait small">
    <p><Icon name="stop" /> <Say text={t.state.stoppedBy} name={frozen.by} reason={frozen.reason} /> {@render link()}</p>
  </div>
{/if}
