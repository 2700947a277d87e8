<!-- Lets a user set an absence and a substitute approver.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { words, type Me, type Policy } from '../../lib/client.ts';
  import { list } from '../../lib/format.ts';
  import { saveSettings } from '../../lib/settings.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import { userLabel } from '../../lib/user.ts';

  let { me = $bindable(), policies }: { me: Me; policies: Policy[] } = $props();
  const day = (iso: string | undefined) => (iso ? new Date(new Date(iso).getTime() - new Date(iso).getTimezoneOffset() * 60_000).toISOString().slice(0, 10) : '');
  let substitute = $state(me.settings?.substituteId ?? '');
  let from = $state(day(me.settings?.awayFrom) || day(new Date().toISOString()));
  // The stored time is the start of the day after the absence.
  let until = $state(day(me.settings?.awayUntil && new Date(new Date(me.settings.awayUntil).getTime() - 1).toISOString()));
  let trouble = $state('');
  let saved = $state(false);

  const mine = $derived(policies.filter((p) => p.approvers.some((a) => a.userId === me.userId)));
  const people = $derived([...new Map(mine.flatMap((p) => p.approvers).map((a) => [a.userId, a])).values()].filter((a) => a.userId !== me.userId));
  const names = (some: Policy[]) => visible(list(some.map((p) => p.signingPolicyName)));
  const covered = $derived(mine.filter((p) => p.approvers.some((a) => a.userId === substitute)));
  const others = $derived(mine.filter((p) => !covered.includes(p)));

  async function save(event: SubmitEvent) {
    event.preventDefault();
    trouble = '';
    saved = false;
    const [begins, ends] = [new Date(`${from}T00:00`), new Date(`${until}T24:00`)];
    try {
      me = await saveSettings(me, substitute ? { substituteId: substitute, awayFrom: begins.toISOString(), awayUntil: ends.toISOString() } : { substituteId: '', awayUntil: '' });
      saved = true;
    } catch (cause) {
      trouble = words(cause);
    }
  }
</script>

<form class="card" aria-labelledby="away" onsubmit={save}>
  <div class="head">
    <h2 id="away">{t.profile.away}</h2>
    <p class="small soft">{t.profile.awayText}</p>
  </div>
  {#if people.length === 0}
    <p class="small">{t.profile.noSubstitute}</p>
  {:else}
    <div class="field">
      <label for="substitute">{t.profile.substitute}</label>
      <select id="substitute" aria-describedby="substitute-hint" bind:value={substitute}>
        <option value="">{t.profile.nobody}</option>
        {#each people as p (p.userId)}<option value={p.userId}>{visible(userLabel(p))}</option>{/each}
      </select>
      <p class="hint" id="substitute-hint">
        {#if substitute}{t.profile.substituteHint(names(covered))} {#if others.length > 0}{t.profile.notCovered(names(others))}{/if}{/if}
      </p>
    </div>
    {#if substitute}
      <div class="pair">
        <div class="field"><label for="from">{t.profile.from}</label> <input id="from" type="date" required max={until} bind:value={from} /></div>
        <div class="field"><label for="until">{t.profile.until}</label> <input id="until" type="date" required min={from} bind:value={until} /></div>
      </div>
    {/if}
    {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
    <div class="actions"><button class="primary">{t.states.save}</button> {#if saved}<span role="status">{t.states.saved}</span>{/if}</div>
  {/if}
</form>
