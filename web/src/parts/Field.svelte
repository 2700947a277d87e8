<!-- Renders a form field with its label, hint and error.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { HTMLInputAttributes } from 'svelte/elements';

  interface Props extends HTMLInputAttributes {
    label: string;
    value: string;
    hint?: string;
    wrong?: string | undefined;
  }
  let { label, value = $bindable(), hint = '', wrong, ...rest }: Props = $props();
  const id = $props.id();
</script>

<div class="field">
  <label for={id}>{label}</label>
  <input {id} bind:value aria-invalid={wrong ? true : undefined} aria-describedby={hint || wrong ? `${id}-more` : undefined} {...rest} />
  {#if wrong}
    <p class="problem small" id="{id}-more">{wrong}</p>
  {:else if hint}
    <p class="hint" id="{id}-more">{hint}</p>
  {/if}
</div>
