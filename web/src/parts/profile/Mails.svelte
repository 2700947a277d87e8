<!-- Edits the user's e-mail notifications and time zone.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { words, type Me, type Policy, type Settings } from '../../lib/client.ts';
  import { saveSettings } from '../../lib/settings.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { me = $bindable(), policies }: { me: Me; policies: Policy[] } = $props();
  type Level = NonNullable<Settings['mails']>;
  const levels = Object.keys(t.profile.levels) as Level[];
  const own = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  const zones = ['UTC', ...Intl.supportedValuesOf('timeZone').filter((z) => z !== 'UTC')];
  let level = $state<Level>(me.settings?.mails ?? 'all');
  let zone = $state(me.settings?.timeZone ?? '');
  const policyMails = $state<Record<string, Level | ''>>({ ...me.settings?.policyMails });
  let trouble = $state('');
  let saved = $state(false);

  async function save(event: SubmitEvent) {
    event.preventDefault();
    trouble = '';
    saved = false;
    const others = Object.fromEntries(Object.entries(policyMails).filter((entry): entry is [string, Level] => entry[1] !== ''));
    try {
      me = await saveSettings(me, { mails: level, policyMails: others, timeZone: zone });
      saved = true;
    } catch (cause) {
      trouble = words(cause);
    }
  }
</script>

<form class="card" aria-labelledby="mails" onsubmit={save}>
  <h2 id="mails">{t.profile.mails}</h2>
  <fieldset>
    <legend>{t.profile.level}</legend>
    <div class="choices">
      {#each levels as one (one)}
        {@const [name, meaning] = t.profile.levels[one] ?? ['', '']}
        <label class="choice"><input type="radio" name="level" value={one} bind:group={level} /> <span><b>{name}</b> <span class="small soft">{meaning}</span></span></label>
      {/each}
    </div>
  </fieldset>
  {#if policies.length > 0}
    <details class="more" open={Object.keys(policyMails).length > 0}>
      <summary><Icon name="chevron" /> {t.profile.perPolicy}</summary>
      <div class="pair">
        {#each policies as p (p.signingPolicyId)}
          <div class="field">
            <label for="mails-{p.signingPolicyId}"><bdi>{visible(p.signingPolicyName)}</bdi></label>
            <select id="mails-{p.signingPolicyId}" value={policyMails[p.signingPolicyId] ?? ''} onchange={(e) => (policyMails[p.signingPolicyId] = e.currentTarget.value as Level | '')}>
              <option value="">{t.profile.asAbove}</option>
              {#each levels as one (one)}<option value={one}>{t.profile.levels[one]?.[0]}</option>{/each}
            </select>
          </div>
        {/each}
      </div>
    </details>
  {/if}
  <div class="field" id="times">
    <label for="zone">{t.profile.zone}</label>
    <select id="zone" bind:value={zone}>
      <option value="">{t.profile.browserZone(own)}</option>
      {#each zones as z (z)}<option value={z}>{z.replaceAll('_', ' ')}</option>{/each}
    </select>
  </div>
  {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
  <div class="actions"><button class="primary">{t.states.save}</button> {#if saved}<span role="status">{t.states.saved}</span>{/if}</div>
</form>
