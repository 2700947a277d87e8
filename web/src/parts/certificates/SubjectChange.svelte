<!-- Warns that a certificate is replaced by one with another subject. Shows nothing if the subjects are equal.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let { current, next }: { current: string | undefined; next: string | undefined } = $props();
  const text = t.certificates.subjectChange;
</script>

{#if current !== undefined && next !== undefined && current !== next}
  <div class="notice wait" role="alert">
    <p><b>{text.title}</b> {text.consequence}</p>
    <dl class="certificate-facts">
      <dt>{text.current}</dt>
      <dd><bdi>{visible(current)}</bdi></dd>
      <dt>{text.next}</dt>
      <dd><bdi>{visible(next)}</bdi></dd>
    </dl>
  </div>
{/if}
