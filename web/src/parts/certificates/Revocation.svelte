<!-- Records when and why the CA revoked a certificate.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { tick } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { Attempt, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { stopPage } from '../../lib/stops.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Say from '../Say.svelte';
  import Meanwhile from '../setup/Meanwhile.svelte';

  let { me, certificate, ondone }: { me: Me; certificate: Schemas['SigningCertificate']; ondone: (said: string) => void } = $props();
  const id = $props.id();
  const words = t.certificates.revocation;
  const saving = new Attempt(['revoked', 'revocationReason']);
  let from = $state('');
  let reason = $state('');
  let asked = $state(false);
  let box = $state<HTMLDialogElement>();

  /** Formats a time for the input field, in the browser's time zone: "2026-12-31T09:30". */
  function local(iso: string | undefined): string {
    const at = new Date(iso ?? '');
    return Number.isNaN(at.getTime()) ? '' : new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  }
  async function ask() {
    asked = true;
    await tick();
    from = local(certificate.revoked);
    reason = certificate.revocationReason ?? '';
    saving.clear();
    box?.showModal();
  }
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const revoked = from ? new Date(from).toISOString().replace(/\.\d+/, '') : null;
    // The API description's types omit null, which clears a field.
    const body = { revoked, revocationReason: revoked && reason.trim() } as Schemas['CertificateWords'];
    const params = { path: { organizationId: me.organizationId, entityId: certificate.id }, header: ifMatch(certificate.revision) };
    const answer = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Certificates/{entityId}', { params, body })));
    if (!answer) return;
    box?.close();
    ondone(isPending(answer) ? (answer.draftId ? t.certificates.waitsForSignatures : t.setup.waitsForKafka) : t.setup.inForce);
  }
</script>

<button type="button" onclick={ask}>{certificate.revoked ? words.edit : words.action}</button>
{#if asked}
  <dialog class="confirm plain" bind:this={box} aria-labelledby="{id}-title" onclose={() => (asked = false)}>
    <form onsubmit={save}>
      <h2 id="{id}-title"><Say text={words.title} name={certificate.name} /></h2>
      <p><Say text={words.intro} stop={{ href: stopPage('key', certificate.slug), text: words.freeze }} /></p>
      <Field label={words.time} hint={words.timeHint} type="datetime-local" wrong={saving.wrong['revoked']} bind:value={from} />
      {#if from}<Field label={words.reason} hint={words.reasonHint} required maxlength={200} autocomplete="off" wrong={saving.wrong['revocationReason']} bind:value={reason} />{/if}
      <Meanwhile changes={saving.missed} />
      {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
      <div class="actions">
        <button class="primary" aria-disabled={saving.busy}>{t.states.save}</button>
        <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
      </div>
    </form>
  </dialog>
{/if}
