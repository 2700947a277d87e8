<!-- Shows a loading message immediately, with gray placeholder lines in the shape of the content.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../texts/index.ts';

  let { text = t.states.moment }: { text?: string } = $props();
</script>

<section class="card blank" aria-busy="true">
  <p class="soft" role="status">{text}</p>
  <div class="ghost" aria-hidden="true"><i></i><i></i><i></i><i></i><i></i></div>
</section>
