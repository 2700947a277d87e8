<!-- Shows that the signers are working on a key, and what they are waiting for.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { PoolKey } from '../../lib/certificates/keys.ts';
  import { sentence } from '../../lib/client.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { key }: { key: PoolKey } = $props();
  const text = t.certificates.key;
</script>

<div class="notice" role="status">
  <p class="state"><Icon name="busy" turning /> {key.imported ? text.importing : text.generating}</p>
  {#if key.failure}<p>{visible(sentence(key.failure.message))}</p>{/if}
  <p class="small">{text.mayLeave}</p>
</div>
