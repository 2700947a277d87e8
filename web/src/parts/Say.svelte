<!-- Renders a text template such as "Asked by {who}". Each untrusted value is isolated, whatever its writing direction.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../lib/text.js';
  import type { ShownUser } from '../lib/user.ts';
  import UserName from './UserName.svelte';

  type Value = string | number | { strong: string } | { code: string } | { href: string; text: string } | { user: ShownUser | undefined; bold?: boolean };
  let { text, ...values }: { text: string; [name: string]: Value } = $props();
  const pieces = $derived(text.split(/\{(\w+)\}/)); // odd indexes are placeholder names
</script>

{#each pieces as piece, i (i)}
  {@const value = i % 2 === 1 ? (values[piece] ?? '') : piece}
  {#if i % 2 === 0}{piece}{:else if typeof value !== 'object'}<bdi>{visible(value)}</bdi>{:else if 'user' in value}<UserName user={value.user} strong={value.bold ?? false} />{:else if 'href' in value}<a href={value.href}><bdi>{visible(value.text)}</bdi></a>{:else if 'code' in value}<code class="mono" translate="no">{value.code}</code>{:else}<b><bdi>{visible(value.strong)}</bdi></b>{/if}
{/each}
