<!-- Uploads the certificate that a CA issued, as a file or text, to add a certificate or renew one.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import { pemOf } from '../../lib/setup/pem.ts';
  import { Attempt, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import Say from '../Say.svelte';
  import Meanwhile from './Meanwhile.svelte';
  import NewName from './NewName.svelte';

  interface Props {
    me: Me;
    /** The key's label, and the signer pool whose HSM token holds it. */
    key: { label: string; pool?: string };
    purpose: 'test' | 'release';
    /** The certificate whose chain is replaced. */
    renews: Schemas['SigningCertificate'] | null;
    ondone: (said: string) => void;
  }
  let { me, key, purpose, renews, ondone }: Props = $props();
  const id = $props.id();
  const words = t.setup.certificate;
  const path = $derived({ organizationId: me.organizationId });
  const saving = new Attempt(['name', 'slug', 'chain']);
  const typed = $state({ name: '', slug: '', chain: '' });
  let fileName = $state('');

  async function read(file: File | undefined) {
    if (!file) return;
    fileName = file.name;
    typed.chain = await pemOf(file);
    saving.wrong = {};
  }

  async function send() {
    const { chain } = typed;
    if (renews) return got(api.PUT('/Api/v1/{organizationId}/Certificates/{entityId}', { params: { path: { ...path, entityId: renews.id }, header: ifMatch(renews.revision) }, body: { chain } }));
    return got(api.POST('/Api/v1/{organizationId}/Certificates', { params: { path }, body: { name: typed.name, slug: typed.slug, chain, key: key.label, purpose, ...(key.pool && { pool: key.pool }) } }));
  }
  async function save(event: SubmitEvent) {
    event.preventDefault();
    if (typed.chain.trim() === '') {
      saving.wrong = { chain: words.answerMissing };
      return;
    }
    const answer = await saving.make(send);
    if (!answer) return;
    const name = visible(renews?.name ?? typed.name);
    if (isPending(answer)) ondone(answer.draftId ? words.waitsForSignatures : t.setup.waitsForKafka);
    else ondone(fill(renews ? words.renewed : words.made, { name }));
  }
</script>

<form onsubmit={save}>
  {#if !renews}<NewName bind:name={typed.name} bind:slug={typed.slug} wrong={saving.wrong} like="Release {new Date().getFullYear()}" />{/if}
  <div class="drop">
    <label for="{id}-file">{words.answerDrop}</label>
    <input id="{id}-file" type="file" accept=".pem,.crt,.cer,.der,.p7b,.p7c" onchange={(e) => read(e.currentTarget.files?.[0])} />
  </div>
  <div class="field">
    <label for="{id}-text">{words.answerPaste}</label>
    <textarea id="{id}-text" class="mono" rows="4" spellcheck="false" translate="no" placeholder="-----BEGIN CERTIFICATE-----" aria-invalid={saving.wrong['chain'] ? true : undefined} aria-describedby="{id}-more" bind:value={typed.chain}></textarea>
    <div id="{id}-more">
      {#if saving.wrong['chain']}
        <p class="problem small" role="alert"><Say text={fileName ? '{file}: {why}' : '{why}'} file={fileName} why={saving.wrong['chain']} /></p>
      {:else}
        <p class="hint">{words.answerText}</p>
      {/if}
    </div>
  </div>
  <Meanwhile changes={saving.missed} />
  {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
  <div class="actions"><button class="primary" aria-disabled={saving.busy}>{words.use}</button></div>
</form>
