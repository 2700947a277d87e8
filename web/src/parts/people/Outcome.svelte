<!-- Shows the result of a form: in effect, pending, or rejected because of a concurrent change.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { when } from '../../lib/format.ts';
  import { t } from '../../texts/index.ts';
  import Fields from './Fields.svelte';
  import NotYet from './NotYet.svelte';
  import Told from './Told.svelte';
  import type { Attempt } from '../../lib/form.svelte.ts';

  let { attempt, saved = t.people.saved }: { attempt: Attempt; saved?: string } = $props();
</script>

{#if attempt.missed.length > 0}
  <div class="notice wait" role="alert">
    <h3>{t.people.meanwhileTitle}</h3>
    <p class="small">{t.people.meanwhile}</p>
    <ol class="rows">
      {#each attempt.missed as change (change.id + String(change.revision))}
        <li>
          <p><Told {change} gone /></p>
          <Fields {change} />
          <p class="small">{when(change.at)}</p>
        </li>
      {/each}
    </ol>
  </div>
{/if}
{#if attempt.pending}<NotYet pending={attempt.pending} />{/if}
{#if attempt.trouble}<p class="problem" role="alert">{attempt.trouble}</p>{/if}
{#if attempt.done && saved}<p class="small" role="status">{saved}</p>{/if}
