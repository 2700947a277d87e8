<!-- Shows the protection level and the effective minimum of a certificate's key. A certificate administrator can change the minimum
     approvals, and gets the command that protects a Standard key.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { tick } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { Attempt, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { manual } from '../../lib/manual.ts';
  import { changesPolicies } from '../../lib/may.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import Command from '../setup/Command.svelte';
  import Meanwhile from '../setup/Meanwhile.svelte';
  import TooFewAdministrators from './TooFewAdministrators.svelte';

  interface Props {
    me: Me;
    certificate: Schemas['SigningCertificate'];
    /** Runs after a change, so that the page can load the certificate's new revision. */
    onchange?: () => unknown;
  }
  let { me, certificate, onchange }: Props = $props();
  const id = $props.id();
  const text = t.protection;
  const SIGNATURES_TO_UNFREEZE = 2;

  /** The certificate as the page passed it, or as the last change returned it. */
  let current = $derived(certificate);
  const protection = $derived(current.details?.protection);
  const isProtected = $derived(protection?.level === 'protected');
  const tooFew = $derived((protection?.enrolledAdministrators ?? 0) < SIGNATURES_TO_UNFREEZE);
  // The command names everything that it would otherwise ask the gateway for, because the root key may be on an offline machine.
  const command = $derived(
    [
      `countersign trust protect ${current.slug} --directory trust`,
      `--organization-id ${me.organizationId}`,
      `--spki-sha256 ${protection?.spkiSha256}`,
      `--pool ${current.pool ?? 'default'}`,
      `--quorum ${Math.max(1, protection?.minimumApprovals ?? 1)}`,
    ].join(' '),
  );

  const saving = new Attempt(['minimumApprovals']);
  let minimum = $state('');
  let result = $state('');
  let dialog = $state<HTMLDialogElement>();

  async function edit() {
    minimum = String(current.minimumApprovals ?? 0);
    result = '';
    saving.clear();
    await tick();
    dialog?.showModal();
  }
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const params = { path: { organizationId: me.organizationId, entityId: current.id }, header: ifMatch(current.revision) };
    const answer = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Certificates/{entityId}', { params, body: { minimumApprovals: Number(minimum) } })));
    // After a conflict the dialog shows the other change, and a second click saves on top of it.
    if (saving.missed.length > 0) current = { ...current, revision: Math.max(...saving.missed.map((change) => change.revision)) };
    if (!answer) return;
    if (!isPending(answer)) current = answer;
    result = isPending(answer) ? text.savedPending : text.saved;
    dialog?.close();
    onchange?.();
  }
</script>

<section class="card protection" aria-labelledby="{id}-title">
  <div class="protection-head">
    <h2 id="{id}-title">{text.title}</h2>
    <a class="small" href={manual('how-to/admin/protection')}>{text.manual}</a>
  </div>
  {#if result}<p class="notice good small" role="status">{result}</p>{/if}
  {#if !protection}
    <p class="notice bad small">{text.unknown}</p>
  {:else}
    <dl class="facts">
      <dt>{text.level}</dt>
      <dd>
        <span class={['tag', isProtected ? 'good' : 'plain']}>{text.levels[protection.level]}</span>
        <p class="small soft">{text.levelText[protection.level]}</p>
      </dd>
      <dt>{text.approvals}</dt>
      <dd>
        <div class="protection-value">
          <span>{protection.minimumApprovals || text.none}</span>
          {#if changesPolicies(me)}<button class="quiet" type="button" onclick={edit}>{text.edit}</button>{/if}
        </div>
        {#if protection.inheritedFrom}
          <p class="small soft"><Say text={text.inherited} certificate={{ href: `/certificates/${protection.inheritedFrom}`, text: protection.inheritedFrom }} /></p>
        {/if}
        {#if protection.keyMinimumApprovals > 0}<p class="small soft">{text.keyMinimum(protection.keyMinimumApprovals)}</p>{/if}
      </dd>
      <dt>{text.assurance}</dt>
      <dd>{protection.minimumAssurance === 'none' ? text.anyAssurance : t.setup.policy.assurances[protection.minimumAssurance]?.[0]}</dd>
      <dt>{text.hashes}</dt>
      <dd>{protection.hashesAllowed ? text.allowed : text.notAllowed}</dd>
      {#if protection.signaturesPerHour > 0}
        <dt>{text.limit}</dt>
        <dd>{text.signatures(protection.signaturesPerHour)}</dd>
      {/if}
      <dt>{text.changes}</dt>
      <dd>{isProtected ? text.signedBy(protection.administratorSignatures) : text.inBrowser}</dd>
      <dt>{text.unfreezing}</dt>
      <dd>{isProtected ? text.signedBy(SIGNATURES_TO_UNFREEZE) : text.inBrowser}</dd>
    </dl>
    {#if isProtected}
      {#if tooFew}<TooFewAdministrators enrolled={protection.enrolledAdministrators} consequence={text.enrollToUnfreeze} />{/if}
    {:else if changesPolicies(me)}
      <details class="more" open={current.purpose === 'release'}>
        <summary><Icon name="chevron" /> {text.protect}</summary>
        <div class="protection-steps">
          <p class="small">{text.protectText}</p>
          {#if tooFew}<TooFewAdministrators enrolled={protection.enrolledAdministrators} consequence={text.enrollToProtect} />{/if}
          <p class="small">{text.protectCommand}</p>
          <Command line={command} />
        </div>
      </details>
    {/if}
  {/if}

  {#if changesPolicies(me)}
    <dialog class="confirm plain" bind:this={dialog} aria-labelledby="{id}-edit">
      <form onsubmit={save}>
        <h2 id="{id}-edit">{text.editTitle}</h2>
        <Field label={text.editLabel} hint={text.editHint} required inputmode="numeric" pattern="[0-9]+" maxlength={2} autocomplete="off" wrong={saving.wrong['minimumApprovals']} bind:value={minimum} />
        {#if protection && protection.keyMinimumApprovals > 0}<p class="small">{text.keyMinimum(protection.keyMinimumApprovals)}</p>{/if}
        <Meanwhile changes={saving.missed} />
        {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
        <div class="actions">
          <button class="primary" aria-disabled={saving.busy}>{text.save}</button>
          <button type="button" onclick={() => dialog?.close()}>{t.states.cancel}</button>
        </div>
      </form>
    </dialog>
  {/if}
</section>
