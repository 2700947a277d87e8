<!-- Shows old and new values line by line. They have no color, because a change is neither good nor bad.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Difference } from '../../lib/setup/lines.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { lines }: { lines: Difference[] } = $props();
</script>

<dl class="changes small">
  {#each lines as line (line.name)}
    <dt>{line.name}</dt>
    <dd><del><bdi>{visible(line.before || t.setup.none)}</bdi></del> <Icon name="arrow" /> <ins><bdi>{visible(line.after || t.setup.none)}</bdi></ins></dd>
  {/each}
</dl>
