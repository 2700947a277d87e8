<!-- Adds the certificate of a key that is in the HSM. For a renewal it replaces the chain, or makes the new certificate the successor.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { usesKey, type Certificate, type PoolKey } from '../../lib/certificates/keys.ts';
  import { certificatePage, goWithMessage } from '../../lib/certificates/navigation.ts';
  import { fileToPem, textToPem } from '../../lib/certificates/pem.ts';
  import { api, got, words, type Me } from '../../lib/client.ts';
  import { Attempt, ifMatch, isPending, type Pending } from '../../lib/form.svelte.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Say from '../Say.svelte';
  import Meanwhile from '../setup/Meanwhile.svelte';
  import NewName from '../setup/NewName.svelte';
  import Purpose from './Purpose.svelte';
  import SubjectChange from './SubjectChange.svelte';

  interface Props {
    me: Me;
    /** If it has a self-signed or imported certificate, the form submits that at once. */
    key: Pick<PoolKey, 'label' | 'pool' | 'certificate' | 'certificateName' | 'purpose' | 'imported'>;
    renews?: Certificate | undefined;
  }
  let { me, key, renews }: Props = $props();
  const id = $props.id();
  const text = t.certificates;
  const path = $derived({ organizationId: me.organizationId });
  const saving = new Attempt(['name', 'slug', 'chain', 'takesOver']);
  const replacesChain = $derived(renews !== undefined && usesKey(renews, key));
  const form = $state(untrack(() => ({ name: key.certificateName ?? '', slug: key.certificateName ? key.label : '', purpose: key.purpose ?? renews?.purpose ?? 'release', pasted: '', takesOver: '' })));
  let fileNames = $state('');
  /** The new certificate's subject, once the user has been warned that it differs. */
  let warnedSubject = $state<string>();

  async function readFiles(files: File[]) {
    if (files.length === 0) return;
    const blocks = await Promise.all(files.map(async (file) => fileToPem(new Uint8Array(await file.arrayBuffer()))));
    const unreadable = files.find((_, i) => blocks[i] === null);
    fileNames = unreadable?.name ?? files.map((file) => file.name).join(', ');
    form.pasted = unreadable ? '' : blocks.join('');
    saving.wrong = unreadable ? { chain: text.upload.notCertificate } : {};
  }

  /** Returns false if the subject changes and the user has not seen that warning yet. */
  async function confirmSubject(current: Certificate, chain: string): Promise<boolean> {
    const subject = (await got(api.POST('/Api/v1/{organizationId}/CertificatePreview', { params: { path }, body: { chain } }))).chain[0]?.subject;
    const confirmed = subject === current.details?.subject || subject === warnedSubject;
    warnedSubject = subject;
    return confirmed;
  }

  const update = (c: Certificate, body: { chain: string } | { successor: string; takesOver?: string }) =>
    got(api.PUT('/Api/v1/{organizationId}/Certificates/{entityId}', { params: { path: { ...path, entityId: c.id }, header: ifMatch(c.revision) }, body }));
  const pendingText = (answer: Pending) => (answer.draftId ? text.waitsForSignatures : t.setup.waitsForKafka);

  /** The new certificate exists by now, so a failure here is reported on its page. */
  async function setSuccessor(current: Certificate): Promise<string> {
    try {
      const answer = await update(current, { successor: form.slug, ...(form.takesOver && { takesOver: new Date(`${form.takesOver}T00:00`).toISOString().replace(/\.\d+/, '') }) });
      return isPending(answer) ? pendingText(answer) : text.upload.succeeds(visible(current.name));
    } catch (cause) {
      return text.upload.successorFailed(visible(current.name), words(cause));
    }
  }

  async function save(chain: string) {
    if (renews && !(await confirmSubject(renews, chain))) return;
    if (renews && replacesChain) {
      const answer = await update(renews, { chain });
      goWithMessage(certificatePage(renews.slug), isPending(answer) ? pendingText(answer) : text.upload.renewed(visible(renews.name)));
      return;
    }
    // A new release certificate requires one approval. A renewed one keeps its predecessor's minimum.
    const minimumApprovals = renews ? (renews.minimumApprovals ?? 0) : Number(form.purpose === 'release');
    const body = { name: form.name, slug: form.slug, purpose: form.purpose, chain, key: key.label, pool: key.pool, minimumApprovals };
    const answer = await got(api.POST('/Api/v1/{organizationId}/Certificates', { params: { path }, body }));
    const succession = renews ? ` ${await setSuccessor(renews)}` : '';
    if (isPending(answer)) goWithMessage('/certificates', pendingText(answer) + succession);
    else goWithMessage(certificatePage(form.slug), text.upload.added(visible(form.name)) + succession);
  }

  async function submit(event?: SubmitEvent) {
    event?.preventDefault();
    const chain = (key.certificate ?? '') + (textToPem(form.pasted) ?? '');
    if (chain === '') saving.wrong = { chain: form.pasted.trim() ? text.upload.notCertificate : text.upload.missing };
    else await saving.make(() => save(chain));
  }
  onMount(() => {
    if (key.certificate && (replacesChain || (!renews && form.name))) void submit();
  });
  const submitLabel = $derived.by(() => {
    if (warnedSubject !== undefined && warnedSubject !== renews?.details?.subject) return text.upload.confirmSubject;
    return key.certificate ? text.upload.add : text.upload.submit;
  });
</script>

<form onsubmit={submit}>
  {#if !replacesChain}<NewName bind:name={form.name} bind:slug={form.slug} wrong={saving.wrong} like={text.form.exampleName(false)} />{/if}
  {#if !renews && !key.purpose}<Purpose bind:value={form.purpose} />{/if}
  {#if !key.certificate || key.imported}
    <div class="drop">
      <label for="{id}-file">{key.imported ? text.upload.issuerFiles : text.upload.files}</label>
      <input id="{id}-file" type="file" multiple accept=".pem,.crt,.cer,.der,.p7b,.p7c,.txt" onchange={(e) => readFiles([...(e.currentTarget.files ?? [])])} />
    </div>
    <div class="field">
      <label for="{id}-text">{text.upload.paste}</label>
      <textarea id="{id}-text" class="mono" rows="4" spellcheck="false" translate="no" placeholder="-----BEGIN CERTIFICATE-----" aria-invalid={saving.wrong['chain'] ? true : undefined} aria-describedby="{id}-hint" oninput={() => (fileNames = '')} bind:value={form.pasted}></textarea>
      <p class="hint" id="{id}-hint">{key.imported ? text.upload.issuerHint : text.upload.hint}</p>
    </div>
  {/if}
  {#if saving.wrong['chain']}<p class="problem" role="alert"><Say text={fileNames ? '{file}: {why}' : '{why}'} file={fileNames} why={saving.wrong['chain']} /></p>{/if}
  {#if renews && !replacesChain}<Field label={text.successor.from} hint={text.upload.takesOverHint(visible(renews.name))} type="date" wrong={saving.wrong['takesOver']} bind:value={form.takesOver} />{/if}
  <SubjectChange current={renews?.details?.subject} next={warnedSubject} />
  <Meanwhile changes={saving.missed} />
  {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
  <div class="actions"><button class="primary" aria-disabled={saving.busy}>{submitLabel}</button></div>
</form>
