<!-- Shows a command line with a copy button.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { line }: { line: string } = $props();
  let copied = $state(false);
  async function copy() {
    await navigator.clipboard.writeText(line);
    copied = true;
  }
</script>

<div class="secret command">
  <code class="code" translate="no">{line}</code>
  <button type="button" onclick={copy}><Icon name="copy" /> {copied ? t.profile.copied : t.profile.copy}<span class="visually-hidden">{` ${line}`}</span></button>
</div>
