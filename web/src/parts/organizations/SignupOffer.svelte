<!-- Tells a visitor who is not signed in how to create an organization, if the installation allows that.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got } from '../../lib/client.ts';
  import { t } from '../../texts/index.ts';
  import Say from '../Say.svelte';

  // Signing in works without these options, so an error is ignored.
  const loading = got(api.GET('/Api/v1/Signup')).catch(() => null);
</script>

{#await loading then options}
  {#if options?.firstRun}
    <div class="notice">
      <h2>{t.organizations.setup.newTitle}</h2>
      <p class="small"><Say text={t.organizations.setup.new} command={{ code: 'countersign-gateway setup-link' }} /></p>
    </div>
  {:else if options?.registration}
    <p><a href="/register">{t.organizations.register.offer}</a></p>
  {/if}
{/await}
