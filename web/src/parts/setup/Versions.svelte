<!-- Lists every version of a configuration's XML, newest first.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, words, type Me, type Schemas } from '../../lib/client.ts';
  import { atTime } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import { userLabel } from '../../lib/user.ts';

  interface Props {
    me: Me;
    configuration: Schemas['ArtifactConfiguration'];
    /** Absent if the user may not change the configuration. */
    ontake?: ((xml: string) => void) | undefined;
  }
  let { me, configuration, ontake }: Props = $props();
  let versions = $state.raw<{ revision: number; by: string; at: string; xml: string }[]>([]);
  let next = $state('');
  let trouble = $state('');

  async function load(cursor = '') {
    trouble = '';
    const path = { organizationId: me.organizationId, kind: 'ArtifactConfigurations' as const, entityId: configuration.id };
    try {
      const page = await got(api.GET('/Api/v1/{organizationId}/{kind}/{entityId}/Activity', { params: { path, query: { limit: 100, ...(cursor && { cursor }) } } }));
      const found = page.changes.flatMap((c) => c.fields.filter((f) => f.field === 'xml' && f.after).map((f) => ({ revision: c.revision, by: userLabel(c.by), at: c.at, xml: f.after ?? '' })));
      versions = cursor ? [...versions, ...found] : found;
      next = page.next ?? '';
    } catch (cause) {
      trouble = words(cause);
    }
  }
  $effect(() => {
    if (configuration.revision > 0) void load();
  });
  const code = (xml: string) => xml.split('\n').map((line) => visible(line.replaceAll('\t', '  '))).join('\n');
  /** The gateway truncates long values. */
  const isCut = (xml: string) => xml.endsWith('...');
</script>

<section class="card" aria-labelledby="versions">
  <div class="head">
    <h2 id="versions">{t.setup.configuration.versions}</h2>
    <p class="small soft">{t.setup.configuration.versionsText}</p>
  </div>
  <ul class="rows">
    {#each versions as v, i (v.revision)}
      <li>
        <details class="more">
          <summary><Icon name="chevron" /> {t.setup.configuration.version(v.revision)} <span class="soft"><Say text={t.setup.configuration.by} who={v.by} time={atTime(v.at)} /></span> {#if i === 0}<span class="tag plain">{t.setup.configuration.inForce}</span>{/if}</summary>
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <pre class="code" translate="no" tabindex="0">{code(v.xml)}</pre>
          {#if isCut(v.xml)}<p class="small soft">{t.setup.configuration.cut}</p>{:else if ontake && i > 0}<div class="actions"><button type="button" onclick={() => ontake?.(v.xml)}>{t.setup.configuration.take}<span class="visually-hidden">{` (${t.setup.configuration.version(v.revision)})`}</span></button></div>{/if}
        </details>
      </li>
    {/each}
  </ul>
  {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
  {#if next}<div class="actions"><button type="button" onclick={() => load(next)}>{t.setup.configuration.earlier}</button></div>{/if}
</section>
