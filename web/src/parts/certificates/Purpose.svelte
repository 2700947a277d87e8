<!-- Asks whether a certificate is for releases or for tests.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../../texts/index.ts';

  let { value = $bindable() }: { value: 'release' | 'test' } = $props();
  const id = $props.id();
  const text = t.certificates;
</script>

<fieldset>
  <legend>{text.purpose}</legend>
  <div class="choices">
    {#each ['release', 'test'] as const as one (one)}
      <label class="choice"><input type="radio" name={id} value={one} bind:group={value} /> <span><b>{text.purposes[one]}</b> <span class="small soft">{text.purposeHints[one]}</span></span></label>
    {/each}
  </div>
</fieldset>
