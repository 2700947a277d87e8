<!-- Shows the search box and the link to the manual above every page.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { manual } from '../../lib/manual.ts';
  import { leaveFor } from '../../lib/router.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  const text = t.organizations.frame;
  let query = $state('');

  function search(event: SubmitEvent) {
    event.preventDefault();
    if (query.trim() !== '' && leaveFor(`/requests?q=${encodeURIComponent(query.trim())}`)) query = '';
  }
</script>

<div class="top-bar">
  <form role="search" aria-label={t.product} onsubmit={search}>
    <Icon name="search" />
    <input type="search" aria-label={text.search} placeholder={text.search} maxlength="200" autocomplete="off" bind:value={query} />
  </form>
  <nav aria-label={text.help}>
    <a class="button quiet" href={manual('')} target="_blank"><Icon name="help" /> {text.help}<span class="visually-hidden">{text.newTab}</span></a>
  </nav>
</div>
