<!-- Lists the newest requests that a certificate signed, with a link to all of them.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, pathOf, words, type Me } from '../../lib/client.ts';
  import { when } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let { me, slug }: { me: Me; slug: string } = $props();
  const id = $props.id();
  const text = t.certificates.signed;
  const loading = $derived(got(api.GET('/Api/v1/{organizationId}/SigningRequests', { params: { path: { organizationId: me.organizationId }, query: { certificateSlug: slug, status: 'Completed', limit: 5 } } })));
</script>

<section class="card" aria-labelledby={id}>
  <div class="split">
    <h2 {id}>{text.title}</h2>
    <a href="/requests?certificateSlug={encodeURIComponent(slug)}&status=Completed">{text.all}</a>
  </div>
  {#await loading}
    <p class="soft" role="status">{t.states.moment}</p>
  {:then { signingRequests }}
    <ul class="rows">
      {#each signingRequests as request (request.signingRequestId)}
        <li>
          <a class="name" href={pathOf(request.webLink)}><bdi>{visible(request.fileName ?? text.hash)}</bdi></a>
          {#if request.afterRevocation}<span class="tag bad">{text.afterRevocation}</span>{/if}
          <p class="small soft"><bdi>{visible(request.projectName)} / {visible(request.signingPolicyName)}</bdi> · {when(request.finishedAt)}</p>
        </li>
      {:else}
        <li class="soft">{text.none}</li>
      {/each}
    </ul>
  {:catch cause}
    <p class="problem" role="alert">{words(cause)}</p>
  {/await}
</section>
