<!-- Shows a change that takes effect only after administrators sign it with their own keys, outside the browser.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, type Me } from '../../lib/client.ts';
  import { atTime, list } from '../../lib/format.ts';
  import { wouldChange, type Draft } from '../../lib/setup/drafts.ts';
  import { changesPolicies } from '../../lib/may.ts';
  import { Attempt } from '../../lib/form.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Say from '../Say.svelte';
  import Command from './Command.svelte';
  import Difference from './Difference.svelte';

  let { me, draft, ondiscard }: { me: Me; draft: Draft; ondiscard: () => void } = $props();
  const saving = new Attempt();
  const lines = $derived(wouldChange(draft));

  const discard = () =>
    saving.make(async () => {
      await got(api.DELETE('/Api/v1/{organizationId}/Drafts/{draftId}', { params: { path: { organizationId: me.organizationId, draftId: draft.draftId } } }));
      ondiscard();
    });
</script>

<div class="notice wait">
  <h2><Say text={draft.outdated ? t.setup.draft.outdated : t.setup.draft.title(draft.signaturesMissing)} name={list(draft.entities.map((e) => e.slug))} /></h2>
  <p class="small"><Say text={t.setup.draft.by} who={{ user: draft.preparedBy }} time={atTime(draft.preparedAt)} /> {draft.outdated ? t.setup.draft.outdatedText : t.setup.draft.text}</p>
  {#if lines.length > 0}<Difference {lines} />{/if}
  {#if !draft.outdated}<Command line="countersign policy sign --draft {draft.draftId}" />{/if}
  {#if saving.trouble}<p class="problem" role="alert">{saving.trouble}</p>{/if}
  {#if changesPolicies(me)}<div class="actions"><button type="button" aria-disabled={saving.busy} onclick={discard}>{t.setup.draft.discard}</button></div>{/if}
</div>
