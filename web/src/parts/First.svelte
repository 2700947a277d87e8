<!-- Notes that there is no previous release to compare with, which approvers should also know.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../texts/index.ts';
</script>

<section class="card" aria-labelledby="changed">
  <div class="head">
    <h2 id="changed">{t.request.first}</h2>
    <p class="small soft">{t.request.firstText}</p>
  </div>
</section>
