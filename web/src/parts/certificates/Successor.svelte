<!-- Sets a successor certificate that takes over at a given date, so signing policies need no change.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { tick } from 'svelte';
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { Attempt, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Say from '../Say.svelte';
  import Meanwhile from '../setup/Meanwhile.svelte';
  import SubjectChange from './SubjectChange.svelte';

  type Certificate = Schemas['SigningCertificate'];
  let { me, certificate, others, ondone }: { me: Me; certificate: Certificate; others: Certificate[]; ondone: (said: string) => void } = $props();
  const id = $props.id();
  const words = t.certificates.successor;
  const saving = new Attempt(['successor', 'takesOver']);
  let chosen = $state('');
  let from = $state('');
  let box = $state<HTMLDialogElement>();

  let asked = $state(false);

  async function ask() {
    asked = true;
    await tick();
    chosen = certificate.successor ?? '';
    from = certificate.takesOver?.slice(0, 10) ?? '';
    box?.showModal();
  }
  async function save(event: SubmitEvent) {
    event.preventDefault();
    const takesOver = chosen && from ? new Date(`${from}T00:00`).toISOString().replace(/\.\d+/, '') : null;
    // The API description's types omit null, which clears a field.
    const body = { successor: chosen || null, takesOver } as Schemas['CertificateWords'];
    const params = { path: { organizationId: me.organizationId, entityId: certificate.id }, header: ifMatch(certificate.revision) };
    const answer = await saving.make(() => got(api.PUT('/Api/v1/{organizationId}/Certificates/{entityId}', { params, body })));
    if (!answer) return;
    box?.close();
    ondone(isPending(answer) ? (answer.draftId ? t.certificates.waitsForSignatures : t.setup.waitsForKafka) : t.setup.inForce);
  }
</script>

<button type="button" onclick={ask}>{words.action}</button>
{#if asked}
  <dialog class="confirm plain" bind:this={box} aria-labelledby="{id}-title" onclose={() => (asked = false)}>
    <form onsubmit={save}>
      <h2 id="{id}-title"><Say text={words.title} name={certificate.name} /></h2>
      <p>{words.intro}</p>
      <div class="field">
        <label for="{id}-who">{words.label}</label>
        <select id="{id}-who" aria-invalid={saving.wrong['successor'] ? true : undefined} bind:value={chosen}>
          <option value="">{words.none}</option>
          {#each others as one (one.id)}<option value={one.slug}>{visible(one.name)}</option>{/each}
        </select>
        {#if saving.wrong['successor']}<p class="problem small">{saving.wrong['successor']}</p>{/if}
      </div>
      {#if chosen}<Field label={words.from} hint={words.fromHint} type="date" wrong={saving.wrong['takesOver']} bind:value={from} />{/if}
      <SubjectChange current={certificate.details?.subject} next={others.find((one) => one.slug === chosen)?.details?.subject} />
      <Meanwhile changes={saving.missed} />
      {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
      <div class="actions">
        <button class="primary" aria-disabled={saving.busy}>{t.states.save}</button>
        <button type="button" onclick={() => box?.close()}>{t.states.cancel}</button>
      </div>
    </form>
  </dialog>
{/if}
