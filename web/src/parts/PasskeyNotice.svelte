<!-- Explains to an approver that the signing policy requires a passkey, and what to do without one.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { passkeysUnavailable } from '../lib/passkeys.ts';
  import { t } from '../texts/index.ts';
  import Icon from './Icon.svelte';
  import Say from './Say.svelte';

  let { status }: { status: 'ready' | 'missing' | 'pending' } = $props();
  const text = t.passkeys.approval;
  const unavailable = passkeysUnavailable();
</script>

<div class={['notice', (status !== 'ready' || unavailable) && 'wait']}>
  <p><Icon name="lock" /> <strong>{text.title}</strong></p>
  <p class="small"><Say text={text[status]} add={{ href: '/profile#passkeys', text: text.add }} /></p>
  {#if unavailable}<p class="small">{unavailable}</p>{/if}
</div>
