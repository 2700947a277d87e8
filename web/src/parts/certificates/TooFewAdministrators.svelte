<!-- Warns that too few administrators have a key in the trust registry. 'consequence' states what this prevents.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { manual } from '../../lib/manual.ts';
  import { t } from '../../texts/index.ts';

  let { enrolled, consequence }: { enrolled: number; consequence: string } = $props();
</script>

<p class="notice wait small">
  <span><b>{t.protection.enrolled(enrolled)}</b> {consequence} <a href={manual('how-to/admin/protection#enroll-administrators')}>{t.protection.enroll}</a></span>
</p>
