<!-- Lists the certificates that expire soon or have expired, the earliest first.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Me, Schemas } from '../../lib/client.ts';
  import { date, left } from '../../lib/format.ts';
  import { seesConfiguration } from '../../lib/may.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let { me, certificates }: { me: Me; certificates: Schemas['Dashboard']['expiringCertificates'] } = $props();
  const texts = t.dashboard;
  const sorted = $derived([...certificates].sort((a, b) => a.notAfter.localeCompare(b.notAfter)));
</script>

<section class="card" aria-labelledby="expiring">
  <h2 id="expiring">{texts.expiring}</h2>
  {#if sorted.length === 0}
    <p class="soft">{texts.noExpiring}</p>
  {:else}
    <table class="data-table" aria-labelledby="expiring">
      <thead>
        <tr><th scope="col">{texts.certificate}</th><th scope="col">{texts.expiration}</th></tr>
      </thead>
      <tbody>
        {#each sorted as c (c.certificateSlug)}
          {@const name = visible(c.certificateName || c.certificateSlug)}
          <tr>
            <th scope="row">{#if seesConfiguration(me)}<a href="/certificates/{c.certificateSlug}"><bdi>{name}</bdi></a>{:else}<bdi>{name}</bdi>{/if}</th>
            <td>
              <p>{date(c.notAfter)}</p>
              <span class={['tag', Date.parse(c.notAfter) < Date.now() && 'bad']}>{left(c.notAfter).words}</span>
              {#if c.hasSuccessor}<span class="tag plain">{texts.hasSuccessor}</span>{/if}
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</section>
