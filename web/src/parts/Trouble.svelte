<!-- Shows why a call failed and offers a retry.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { Refusal, words } from '../lib/client.ts';
  import { t } from '../texts/index.ts';
  import Blank from './Blank.svelte';
  import Say from './Say.svelte';

  let { cause, title = t.states.silentTitle, again }: { cause: unknown; title?: string; again: () => void } = $props();
  const code = $derived(cause instanceof Refusal && cause.status >= 500 ? cause.code : '');
</script>

<Blank icon="warn" bad {title} text={words(cause)}>
  <div class="actions"><button class="primary" onclick={again}>{t.states.again}</button></div>
  {#if code}<p class="small soft"><Say text={t.states.forOperator} {code} /></p>{/if}
</Blank>
