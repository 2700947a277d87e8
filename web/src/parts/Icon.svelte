<!-- Renders a decorative icon next to a label with the same meaning.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { icons, type IconName } from '../lib/icons.ts';

  let { name, turning = false }: { name: IconName; turning?: boolean } = $props();
</script>

<svg class={['i', turning && 'turning']} viewBox="0 0 18 18" aria-hidden="true"><path d={icons[name]} /></svg>
