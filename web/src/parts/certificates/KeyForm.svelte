<!-- Requests a key: with a self-signed certificate, with a CSR, or from a PFX file. It then opens the key's page, which adds the
     certificate.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { KEY_TYPES, freeLabel, loadKeys, requestKey, waitForKey, type Certificate, type KeyRequest, type Pool, type PoolKey } from '../../lib/certificates/keys.ts';
  import { goWithMessage, keyPage } from '../../lib/certificates/navigation.ts';
  import { MAX_PFX_BYTES, canEncryptPfx, encryptPfx } from '../../lib/certificates/pfx.ts';
  import { fieldsOf, subjectOf } from '../../lib/certificates/subject-fields.ts';
  import { Refusal, type Me } from '../../lib/client.ts';
  import { Attempt } from '../../lib/form.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Command from '../setup/Command.svelte';
  import NewName from '../setup/NewName.svelte';
  import KeyProgress from './KeyProgress.svelte';
  import Purpose from './Purpose.svelte';
  import SubjectFields from './SubjectFields.svelte';

  interface Props {
    me: Me;
    method: 'self-signed' | 'csr' | 'pfx';
    pools: Pool[];
    certificates: Certificate[];
    renews?: Certificate | undefined;
    /** Whether a renewal keeps the certificate's key. */
    sameKey?: boolean;
  }
  let { me, method, pools, certificates, renews, sameKey = false }: Props = $props();
  const id = $props.id();
  const text = t.certificates;
  const saving = new Attempt(['name', 'slug', 'subject', 'validDays', 'file', 'password']);
  const leaving = new AbortController();
  onDestroy(() => leaving.abort());

  const form = $state(
    untrack(() => ({
      name: '',
      slug: '',
      purpose: renews?.purpose ?? 'release',
      subject: fieldsOf(renews?.details?.subject),
      type: KEY_TYPES.find((type) => type === renews?.details?.keyType.toLowerCase()) ?? KEY_TYPES[0],
      pool: renews?.pool ?? pools.find((pool) => pool.name === 'default')?.name ?? pools[0]?.name ?? 'default',
      validDays: '365',
      password: '',
    })),
  );
  let file = $state.raw<File>();
  let progress = $state.raw<PoolKey | null>(null);

  const fieldError = (field: string, message: string) => new Refusal(400, '', message, { [field]: [message] });
  /** The form field that corrects each failure of the signers. */
  function failureOf({ failure }: PoolKey): Refusal {
    const { code = '', message = '' } = failure ?? {};
    if (code === 'pfx.passphrase') return fieldError('password', message);
    if (code === 'keys.exists') return fieldError('slug', text.form.labelInUse);
    return code.startsWith('pfx.') ? fieldError('file', message) : new Refusal(409, code, message);
  }

  async function encryptFile(label: string): Promise<string> {
    const importKeys = pools.find((pool) => pool.name === form.pool)?.importKeys ?? [];
    if (!file || file.size === 0 || file.size > MAX_PFX_BYTES) throw fieldError('file', text.pfx.size);
    if (importKeys.length === 0) throw new Refusal(409, '', text.pfx.noSigner);
    if (!(await canEncryptPfx())) throw new Refusal(409, '', text.pfx.unsupported);
    return encryptPfx({ organizationId: me.organizationId, pool: form.pool, label, importKeys }, new Uint8Array(await file.arrayBuffer()), form.password);
  }

  async function chooseKey(): Promise<Omit<KeyRequest, 'type'>> {
    if (renews && sameKey) return { label: renews.key, pool: renews.pool ?? 'default', existing: true };
    if (certificates.some((c) => c.slug === form.slug)) throw fieldError('slug', text.form.slugInUse);
    const purpose = method === 'self-signed' ? 'test' : form.purpose;
    return { label: freeLabel(form.slug, await loadKeys(me), certificates), pool: form.pool, certificateName: form.name, purpose };
  }

  async function buildRequest(): Promise<KeyRequest> {
    const key = { ...(await chooseKey()), type: form.type, ...(renews?.details && { renews: renews.details.sha256 }) };
    if (method === 'pfx') return { ...key, encryptedPfx: await encryptFile(key.label) };
    const subject = subjectOf(form.subject, renews?.details?.subject);
    return { ...key, subject, ...(method === 'self-signed' && { selfSigned: true, validDays: Number(form.validDays) }) };
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    await saving.make(async () => {
      const key = await waitForKey(me, await requestKey(me, await buildRequest()), leaving.signal, (state) => (progress = state));
      if (key.state === 'failed') throw failureOf(key);
      if (!leaving.signal.aborted) goWithMessage(keyPage(key.keyId), '');
    });
  }
</script>

<form onsubmit={submit}>
  {#if !sameKey}<NewName bind:name={form.name} bind:slug={form.slug} wrong={saving.wrong} like={text.form.exampleName(method === 'self-signed')} />{/if}
  {#if method === 'pfx'}
    <div class="field">
      <label for="{id}-file">{text.pfx.file}</label>
      <input id="{id}-file" type="file" accept=".pfx,.p12" required aria-invalid={saving.wrong['file'] ? true : undefined} onchange={(e) => (file = e.currentTarget.files?.[0])} />
      {#if saving.wrong['file']}<p class="problem small" role="alert">{saving.wrong['file']}</p>{/if}
    </div>
    <Field label={text.pfx.password} hint={text.pfx.passwordHint} type="password" maxlength={256} autocomplete="off" wrong={saving.wrong['password']} bind:value={form.password} />
    {#if saving.wrong['password']}<p class="visually-hidden" role="alert">{text.pfx.failed}</p>{/if}
  {:else}
    <SubjectFields bind:fields={form.subject} wrong={saving.wrong['subject']} />
  {/if}
  {#if method === 'self-signed' || (!sameKey && (method === 'csr' || pools.length > 1))}
    <div class="pair">
      {#if method !== 'pfx' && !sameKey}
        <div class="field">
          <label for="{id}-type">{text.keyType}</label>
          <select id="{id}-type" bind:value={form.type}>{#each KEY_TYPES as type (type)}<option value={type}>{text.keyTypes[type]}</option>{/each}</select>
        </div>
      {/if}
      {#if method === 'self-signed'}<Field label={text.form.validDays} type="number" required min={1} max={3650} wrong={saving.wrong['validDays']} bind:value={form.validDays} />{/if}
      {#if pools.length > 1 && !sameKey}
        <div class="field">
          <label for="{id}-pool">{text.pool}</label>
          <select id="{id}-pool" bind:value={form.pool}>{#each pools as pool (pool.name)}<option>{pool.name}</option>{/each}</select>
        </div>
      {/if}
    </div>
  {/if}
  {#if method !== 'self-signed' && !renews}<Purpose bind:value={form.purpose} />{/if}
  {#if method === 'pfx'}
    <div class="notice">
      <p>{text.pfx.protectedKeys}</p>
      <Command line="countersign certificates import FILE.pfx --slug SLUG --trust root.pub" />
    </div>
  {/if}
  {#if saving.busy && progress?.state === 'asked'}<KeyProgress key={progress} />{/if}
  {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
  <div class="actions">
    <button class="primary" aria-disabled={saving.busy}>{text.form.submit[method]}</button>
    <a class="button" href="/certificates">{t.states.cancel}</a>
  </div>
</form>
