<!-- Shows the code that submits to a signing policy from the selected CI system or client.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { manual } from '../../lib/manual.ts';
  import { systemOfRule } from '../../lib/setup/build-rules.js';
  import { snippets, type Target } from '../../lib/setup/snippets.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { target, trustedBuilds }: { target: Target; trustedBuilds: string[] } = $props();
  const id = $props.id();
  const words = t.projects.ci;
  const INSTRUCTIONS: Record<string, string> = { powershell: 'how-to/ci/powershell', githubAction: 'how-to/ci/github', curl: '' };

  let client = $state('shell');
  const identityToken = $derived(trustedBuilds.some((rule) => systemOfRule(rule) === client));
  const snippet = $derived(snippets[client]?.({ ...target, identityToken }) ?? '');
  const instructions = $derived(INSTRUCTIONS[client] ?? 'how-to/ci/build-agents');

  let block = $state<HTMLElement>();
  let copied = $state('');
  let copyFailed = $state(false);
  async function copy() {
    try {
      await navigator.clipboard.writeText(snippet);
      copied = snippet;
      copyFailed = false;
    } catch {
      // Pages that are served over plain HTTP have no clipboard access.
      if (block) getSelection()?.selectAllChildren(block);
      copyFailed = true;
    }
  }
</script>

<div class="snippet-bar">
  <div class="field">
    <label for={id}>{words.system}</label>
    <select {id} bind:value={client}>
      {#each Object.keys(snippets) as key (key)}<option value={key}>{words.clients[key]?.[0]}</option>{/each}
    </select>
  </div>
  <button type="button" onclick={copy}><Icon name="copy" /> {copied === snippet ? t.profile.copied : words.copy}</button>
</div>
<figure aria-label={words.snippet(words.clients[client]?.[0] ?? '')}><pre class="code" translate="no" bind:this={block}>{snippet}</pre></figure>
{#if copyFailed}<p class="small" role="status">{words.copyFailed}</p>{/if}
<p class="small soft">{identityToken ? words.identity : words.clients[client]?.[1]} {#if instructions}<a href={manual(instructions)}>{words.install}</a>{/if}</p>
