<!-- Explains how to lift a freeze that covers a protected key: administrators sign with their own keys, outside the browser.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Freeze } from '../../lib/stops.ts';
  import { t } from '../../texts/index.ts';
  import Command from '../setup/Command.svelte';

  let { freeze }: { freeze: Freeze } = $props();
  /** The target as the command expects it. A key with several certificates is named by one of them. */
  const target = $derived(freeze.kind === 'organization' ? '' : freeze.name);
  const what = $derived(`${freeze.kind}${target && ` ${target}`}`);
  const file = $derived(`${target.replaceAll('/', '-') || freeze.kind}.thaw`);
</script>

<section class="card" aria-labelledby="signatures">
  <h2 id="signatures">{t.stop.signaturesTitle}</h2>
  <p>{t.stop.together}</p>
  <Command line="countersign thaw {what} --key ada.key --key bob.key" />
  <p>{t.stop.apart}</p>
  <Command line="countersign thaw {what} --key ada.key --export {file}" />
  <Command line="countersign thaw sign {file} --key bob.key" />
  <Command line="countersign thaw submit {file}" />
</section>
