<!-- Edits the XML of an artifact configuration.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Editor, type Mistake } from '../../lib/setup/editor.ts';

  let { label, text = $bindable(), mistake }: { label: string; text: string; mistake: Mistake | null } = $props();
  let place: HTMLElement;
  let editor = $state.raw<Editor | null>(null);

  onMount(() => {
    editor = new Editor(place, label, text, (now) => (text = now));
    return () => editor?.end();
  });
  $effect(() => {
    if (editor) editor.text = text;
  });
  $effect(() => {
    if (editor) editor.mistake = mistake;
  });
</script>

<div class="editor" bind:this={place}></div>
