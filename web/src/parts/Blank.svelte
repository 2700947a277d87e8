<!-- Shows an empty state: what is missing, what that means, and what to do.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { IconName } from '../lib/icons.ts';
  import Icon from './Icon.svelte';

  interface Props {
    icon: IconName;
    title: string;
    text: string;
    bad?: boolean;
    children?: Snippet;
  }
  let { icon, title, text, bad = false, children }: Props = $props();
</script>

<section class={['card blank', bad && 'bad']} role={bad ? 'alert' : undefined}>
  <Icon name={icon} />
  <h2>{title}</h2>
  <p>{text}</p>
  {@render children?.()}
</section>
