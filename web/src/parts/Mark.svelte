<!-- Shows the product logo and the name of the organization.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';

  let { organization = '' }: { organization?: string } = $props();
</script>

<span class="brand">
  <img src="/countersign.svg" alt="" width="28" height="28" />
  <span><strong>{t.product}</strong><bdi>{visible(organization)}</bdi></span>
</span>
