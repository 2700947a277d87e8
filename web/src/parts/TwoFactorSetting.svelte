<!-- The organization's setting that requires two-factor authentication.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../texts/index.ts';

  let { checked = $bindable() }: { checked: boolean } = $props();
</script>

<label class="choice"><input type="checkbox" bind:checked /> <span><b>{t.passkeys.required.setting}</b> <span class="small soft">{t.passkeys.required.settingHint}</span></span></label>
