<!-- Lists the installation's identity providers on the organization's settings page.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, words } from '../../lib/client.ts';
  import { manual } from '../../lib/manual.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let summary = $state('');
  const texts = t.organizations.singleSignOn;

  onMount(async () => {
    summary = await got(api.GET('/Api/v1/Providers')).then((a) => (a.providers.length > 0 ? texts.providers(a.providers.map((p) => visible(p.name))) : texts.none), words);
  });
</script>

<section class="card" aria-labelledby="single-sign-on">
  <div class="head">
    <h2 id="single-sign-on">{texts.title}</h2>
    <p class="small soft">{texts.hint} <a href={manual('how-to/admin/single-sign-on')} target="_blank">{texts.manual}</a></p>
  </div>
  <p>{summary}</p>
</section>
