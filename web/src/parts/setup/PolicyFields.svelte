<!-- Renders the form of a signing policy: submitters, certificate, approvers, approval authentication and time limits.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Schemas } from '../../lib/client.ts';
  import { heads, nameOf, type Names } from '../../lib/setup/names.ts';
  import { NEW_POLICY_ASSURANCE, spoken, type Assurance, type PolicyForm } from '../../lib/setup/policy.ts';
  import { date, list } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import PeopleChoice from './PeopleChoice.svelte';
  import TrustedBuilds from './TrustedBuilds.svelte';

  interface Props {
    policy: PolicyForm;
    /** The policy in effect, or null for a new one. */
    before: PolicyForm | null;
    names: Names;
    certificates: Schemas['SigningCertificate'][];
    wrong: Record<string, string>;
  }
  let { policy = $bindable(), before, names, certificates, wrong }: Props = $props();
  const id = $props.id();
  const words = t.setup.policy;

  const certificate = $derived(certificates.find((c) => c.slug === policy.certificate));
  const people = $derived(heads(names, policy.approvers));
  // A new policy starts without approvers, which is not an error yet.
  const tooFew = $derived(policy.quorum > people && (before !== null || policy.approvers.length > 0));
  // A quorum above the number of approvers stays in the list while it is selected. The user must correct it before saving.
  const counts = $derived(Array.from({ length: Math.max(people, policy.quorum) + 1 }, (_, n) => n));
  const times = (now: string) => [...new Set(['1h', '4h', '24h', '3d', '7d', now])];
  const assurances: Assurance[] = ['session', 'email-token', 'session+email-token', 'passkey'];
  const was = (slugs: string[] | undefined, now: string[]) => (before && slugs && slugs.join() !== now.join() ? list(slugs.map((slug) => nameOf(names, slug))) || t.setup.people.nobody : '');

  let showsBuilds = $state(untrack(() => policy.trustedBuilds.length + policy.buildSystems.length > 0));
  let showsAdvanced = $state(false);
  // An error must not stay hidden in a collapsed section.
  $effect(() => {
    if (wrong['trustedBuilds'] || wrong['buildSystems']) showsBuilds = true;
    if (['hashes', 'revokesOlder', 'signingTime', 'retentionDays', 'signaturesPerHour'].some((field) => wrong[field])) showsAdvanced = true;
  });

  function take(quorum: number) {
    policy.quorum = quorum;
    // Approval always requires authentication.
    if (quorum > 0 && policy.assurance === 'none') policy.assurance = NEW_POLICY_ASSURANCE;
  }
</script>

{#snippet time(name: 'approvalTime' | 'signingTime', hint: string)}
  <div class="field">
    <label for="{id}-{name}">{t.setup.fields[name]}</label>
    <select id="{id}-{name}" aria-describedby="{id}-{name}-hint" bind:value={policy[name]}>
      {#each times(policy[name]) as one (one)}<option value={one}>{spoken(one)}</option>{/each}
    </select>
    {#if wrong[name]}<p class="problem small" id="{id}-{name}-hint">{wrong[name]}</p>{:else}<p class="hint" id="{id}-{name}-hint">{hint}</p>{/if}
  </div>
{/snippet}
{#snippet number(name: 'retentionDays' | 'signaturesPerHour', hint: string)}
  <div class="field">
    <label for="{id}-{name}">{t.setup.fields[name]}</label>
    <input id="{id}-{name}" type="number" min="0" max="36500" aria-describedby="{id}-{name}-hint" placeholder="0" value={policy[name] || ''} oninput={(e) => (policy[name] = Number(e.currentTarget.value))} />
    {#if wrong[name]}<p class="problem small" id="{id}-{name}-hint">{wrong[name]}</p>{:else}<p class="hint" id="{id}-{name}-hint">{hint}</p>{/if}
  </div>
{/snippet}

<section class="card" aria-labelledby="{id}-send">
  <h2 id="{id}-send">{words.sending}</h2>
  <PeopleChoice label={t.setup.fields['submitters'] ?? ''} {names} wrong={wrong['submitters']} before={was(before?.submitters, policy.submitters)} bind:chosen={policy.submitters} />
  <div class="field">
    <label for="{id}-certificate">{t.setup.fields['certificate']}</label>
    <select id="{id}-certificate" required aria-invalid={wrong['certificate'] ? true : undefined} aria-describedby="{id}-certificate-hint" bind:value={policy.certificate}>
      <option value="">{words.choose}</option>
      {#each certificates as c (c.id)}<option value={c.slug}>{visible(c.name)}</option>{/each}
    </select>
    <div id="{id}-certificate-hint">
      {#if wrong['certificate']}
        <p class="problem small">{wrong['certificate']}</p>
      {:else if certificate?.details}
        <p class="hint">{t.newRequest.purposes[certificate.purpose ?? '']} {words.until(date(certificate.details.notAfter))} {#if certificate.details.problem}<bdi>{visible(certificate.details.problem)}</bdi>{/if}</p>
      {/if}
    </div>
  </div>
</section>

<section class="card" aria-labelledby="{id}-agree">
  <h2 id="{id}-agree">{words.approving}</h2>
  <PeopleChoice label={t.setup.fields['approvers'] ?? ''} hint={words.approversHint} servers={false} {names} wrong={wrong['approvers']} before={was(before?.approvers, policy.approvers)} bind:chosen={policy.approvers} />
  <div class="field">
    <label for="{id}-quorum">{words.howMany}</label>
    <select id="{id}-quorum" aria-invalid={wrong['quorum'] || tooFew ? true : undefined} aria-describedby="{id}-quorum-hint" value={policy.quorum} onchange={(e) => take(Number(e.currentTarget.value))}>
      {#each counts as n (n)}<option value={n}>{words.of(n, people)}</option>{/each}
    </select>
    <div id="{id}-quorum-hint">
      {#if wrong['quorum']}<p class="problem small">{wrong['quorum']}</p>{:else if tooFew}<p class="problem small">{words.tooFew(policy.quorum, people)}</p>{:else if policy.quorum > people}<p class="hint">{words.quorumHint}</p>{/if}
      {#if before && before.quorum !== policy.quorum}<p class="hint">{t.setup.before}: {words.of(before.quorum, heads(names, before.approvers))}</p>{/if}
    </div>
  </div>
  {#if policy.quorum > 0 || wrong['assurance'] || wrong['approvalTime']}
    <fieldset class="field">
      <legend>{words.how}</legend>
      <div class="choices">
        {#each assurances as one (one)}
          <label class="choice"><input type="radio" name="{id}-how" value={one} bind:group={policy.assurance} /> <span><b>{words.assurances[one]?.[0]}</b> <span class="small soft">{words.assurances[one]?.[1]}</span></span></label>
        {/each}
      </div>
      {#if wrong['assurance']}<p class="problem small">{wrong['assurance']}</p>{/if}
      {#if before && before.assurance !== policy.assurance}<p class="hint">{t.setup.before}: {words.assurances[before.assurance]?.[0]}</p>{/if}
    </fieldset>
    {@render time('approvalTime', words.approvalTimeHint)}
  {/if}
</section>

<section class="card" aria-labelledby="{id}-builds">
  <details class="more" bind:open={showsBuilds}>
    <summary><Icon name="chevron" /> <span id="{id}-builds">{words.builds}</span></summary>
    <div class="parts">
      <TrustedBuilds bind:rules={policy.trustedBuilds} submitters={policy.submitters} {names} wrong={wrong['trustedBuilds']} />
      <PeopleChoice label={t.setup.fields['buildSystems'] ?? ''} hint={words.buildSystemsHint} names={{ ...names, all: names.all.filter((n) => n.kind === 'server') }} wrong={wrong['buildSystems']} before={was(before?.buildSystems, policy.buildSystems)} bind:chosen={policy.buildSystems} />
    </div>
  </details>
</section>

<section class="card" aria-labelledby="{id}-more">
  <details class="more" bind:open={showsAdvanced}>
    <summary><Icon name="chevron" /> <span id="{id}-more">{words.more}</span></summary>
    <div class="parts">
      <div class="choices">
        <label class="choice"><input type="checkbox" bind:checked={policy.hashes} /> <span><b>{t.setup.fields['hashes']}</b> <span class="small soft">{words.hashesHint}</span></span></label>
        <label class="choice"><input type="checkbox" bind:checked={policy.revokesOlder} /> <span><b>{t.setup.fields['revokesOlder']}</b> <span class="small soft">{words.revokesOlderHint}</span></span></label>
      </div>
      {#if wrong['hashes']}<p class="problem small">{wrong['hashes']}</p>{/if}
      {#if wrong['revokesOlder']}<p class="problem small">{wrong['revokesOlder']}</p>{/if}
      {@render time('signingTime', words.signingTimeHint)}
      {@render number('retentionDays', words.retentionDaysHint)}
      {@render number('signaturesPerHour', words.signaturesPerHourHint)}
    </div>
  </details>
</section>
