<!-- Offers a test or a release signing policy in the form for a new project.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Schemas } from '../../lib/client.ts';
  import type { Names } from '../../lib/setup/names.ts';
  import type { Starter } from '../../lib/setup/starters.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import PeopleChoice from './PeopleChoice.svelte';

  interface Props {
    starter: Starter;
    names: Names;
    certificates: Schemas['SigningCertificate'][];
    wrong: Record<string, string>;
  }
  let { starter = $bindable(), names, certificates, wrong }: Props = $props();
  const id = $props.id();
  const words = $derived(t.projects.starter[starter.purpose]);
</script>

<fieldset class="parts" disabled={starter.created}>
  <legend class="visually-hidden">{words.name}</legend>
  <label class="choice"><input type="checkbox" bind:checked={starter.wanted} /> <span><b>{words.offer}</b> <span class="small soft">{words.hint}</span></span></label>
  {#if starter.wanted}
    <div class="field">
      <label for="{id}-certificate">{t.setup.fields['certificate']}</label>
      <select id="{id}-certificate" required aria-describedby="{id}-problem" aria-invalid={wrong['certificate'] ? true : undefined} bind:value={starter.certificate}>
        <option value="">{t.setup.policy.choose}</option>
        {#each certificates as c (c.id)}<option value={c.slug}>{visible(c.name)}</option>{/each}
      </select>
      <p class="problem small" id="{id}-problem">{wrong['certificate'] ?? ''}</p>
    </div>
    <PeopleChoice label={t.setup.fields['submitters'] ?? ''} {names} wrong={wrong['submitters']} bind:chosen={starter.submitters} />
    {#if starter.purpose === 'release'}
      <PeopleChoice label={t.setup.fields['approvers'] ?? ''} hint={t.setup.policy.approversHint} servers={false} {names} wrong={wrong['approvers']} bind:chosen={starter.approvers} />
      <div class="field">
        <label for="{id}-assurance">{t.setup.policy.how}</label>
        <select id="{id}-assurance" aria-describedby="{id}-assurance-hint" aria-invalid={wrong['assurance'] ? true : undefined} bind:value={starter.assurance}>
          {#each ['session', 'email-token', 'session+email-token', 'passkey'] as one (one)}<option value={one}>{t.setup.policy.assurances[one]?.[0]}</option>{/each}
        </select>
        <p class={wrong['assurance'] ? 'problem small' : 'hint'} id="{id}-assurance-hint">{wrong['assurance'] ?? t.setup.policy.assurances[starter.assurance]?.[1]}</p>
      </div>
    {/if}
  {/if}
</fieldset>
