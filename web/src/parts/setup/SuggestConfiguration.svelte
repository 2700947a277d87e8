<!-- Uploads a sample file and returns the artifact configuration that the gateway suggests for it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, words } from '../../lib/client.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Say from '../Say.svelte';

  interface Props {
    organizationId: string;
    /** The configuration that the page currently shows. */
    xml: string;
    /** True while a file is being inspected. */
    busy?: boolean;
    onsuggested: (xml: string) => void;
  }
  let { organizationId, xml, busy = $bindable(false), onsuggested }: Props = $props();
  const id = $props.id();
  let result = $state.raw<{ file: string; xml: string } | null>(null);
  let wrong = $state('');
  let over = $state(false);

  async function suggest(file: File | undefined) {
    if (!file || busy) return;
    busy = true;
    wrong = '';
    result = null;
    const data = new FormData();
    data.set('Artifact', file);
    try {
      const response = await got(
        api.POST('/Api/v1/{organizationId}/ArtifactConfigurations/Suggest', {
          params: { path: { organizationId } },
          body: { Artifact: '' },
          bodySerializer: () => data,
          fetch: (request) => fetch(request), // no timeout, because a large file takes long
        }),
      );
      result = { file: file.name, xml: response.xml };
      onsuggested(response.xml);
    } catch (cause) {
      wrong = words(cause);
    }
    busy = false;
  }
  function choose(input: HTMLInputElement) {
    void suggest(input.files?.[0]);
    input.value = ''; // so that choosing the same file again fires another event
  }
  function drop(event: DragEvent) {
    event.preventDefault();
    over = false;
    void suggest(event.dataTransfer?.files[0]);
  }
</script>

<div class={['drop', over && 'over']} role="group" ondragenter={() => (over = true)} ondragleave={() => (over = false)} ondragover={(e) => e.preventDefault()} ondrop={drop}>
  <label for={id}>{t.projects.suggest.label}</label>
  <input {id} type="file" onchange={(e) => choose(e.currentTarget)} />
  <div class="small" role="status">
    {#if busy}{t.setup.sample.busy}{:else if wrong}<p class="problem">{visible(wrong)}</p>{:else if result?.xml === xml}<Say text={t.projects.suggest.done} file={result.file} />{/if}
  </div>
</div>
