<!-- Shows a user's name and slug. A CI user gets a badge, which is an element that no name can produce.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../lib/text.js';
  import type { ShownUser } from '../lib/user.ts';
  import { t } from '../texts/index.ts';

  let { user, strong = false }: { user: ShownUser | undefined; strong?: boolean } = $props();
  const name = $derived(visible(user?.name || user?.slug));
  const slug = $derived(user?.name && user.slug ? ` (${visible(user.slug)})` : '');
</script>

{#if user?.isCi}<span class="ci-badge">{t.ciUser}</span>{/if}<bdi>{#if strong}<b>{name}</b>{:else}{name}{/if}</bdi>{#if slug}<span class="user-slug" translate="no">{slug}</span>{/if}
