<!-- Links to the signed-in request page when the e-mail's code alone is not enough. The link carries the e-mail's secret.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../texts/index.ts';

  let { token, page }: { token: string; page: string } = $props();
  // The application is on this same site, whatever host name the URL has.
  const path = $derived(new URL(page, location.href).pathname);
</script>

<section class="card" aria-labelledby="decision" id="decision-card">
  <h2 id="decision" tabindex="-1">{t.request.yours}</h2>
  <p>{t.mailed.both}</p>
  <p><a href="{path}#{token}">{t.mailed.signIn}</a></p>
</section>
