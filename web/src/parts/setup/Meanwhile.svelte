<!-- Shows who saved a conflicting change and what it changed. The user's input is kept.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { atTime, list } from '../../lib/format.ts';
  import { fieldName } from '../../lib/setup/lines.ts';
  import { nameOf, type Names } from '../../lib/setup/names.ts';
  import type { Changed } from '../../lib/form.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Say from '../Say.svelte';
  import Difference from './Difference.svelte';

  /** 'names' resolves the slugs in lists of users and groups. */
  let { changes, names }: { changes: Changed[]; names?: Names } = $props();
  const PEOPLE = ['approvers', 'submitters', 'readers', 'configurators'];
  const told = (field: string, text = '') => (names && PEOPLE.includes(field) ? list(text.split(', ').map((slug) => nameOf(names, slug))) : text);
  const lines = (change: Changed) => change.fields.filter((f) => f.field !== 'xml').map((f) => ({ name: fieldName(f.field), before: told(f.field, f.before), after: told(f.field, f.after) }));
</script>

{#if changes.length > 0}
  <div class="notice wait" role="alert">
    <h2>{t.setup.meanwhile}</h2>
    <p>{t.setup.meanwhileText}</p>
    {#each changes as change (change.revision)}
      <h3><Say text={t.setup.meanwhileWho} who={{ user: change.by }} time={atTime(change.at)} /></h3>
      {#if lines(change).length > 0}<Difference lines={lines(change)} />{/if}
      {#if change.fields.some((f) => f.field === 'xml')}<p class="small">{t.setup.meanwhileXml}</p>{/if}
    {/each}
  </div>
{/if}
