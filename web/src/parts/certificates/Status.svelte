<!-- Shows a certificate's status as badges: its validity, and whether its key is frozen.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Certificate } from '../../lib/certificates/keys.ts';
  import { left } from '../../lib/format.ts';
  import type { IconName } from '../../lib/icons.ts';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { certificate, frozen }: { certificate: Certificate; frozen: boolean } = $props();
  const text = t.certificates.status;
  const SOON_MS = 60 * 86_400_000;

  const status = $derived.by((): { tone: string; icon: IconName; label: string } => {
    const { revoked, details } = certificate;
    const remaining = new Date(details?.notAfter ?? '').getTime() - Date.now();
    if (revoked) return { tone: 'bad', icon: 'denied', label: text.revoked };
    if (remaining <= 0) return { tone: 'none', icon: 'stop', label: text.expired };
    if (new Date(details?.notBefore ?? '').getTime() > Date.now()) return { tone: 'none', icon: 'clock', label: text.notYetValid };
    if (details?.problem) return { tone: 'bad', icon: 'warn', label: text.cannotSign };
    return remaining < SOON_MS ? { tone: 'wait', icon: 'clock', label: left(details?.notAfter).words } : { tone: 'good', icon: 'checked', label: text.valid };
  });
</script>

<span class="certificate-badges">
  <span class={['state badge', status.tone]}><Icon name={status.icon} /> {status.label}</span>
  {#if frozen}<span class="state badge wait"><Icon name="stop" /> {t.state.stopped}</span>{/if}
</span>
