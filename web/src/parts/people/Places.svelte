<!-- Links to the projects and policies that name a user or group.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import type { Place } from './directory.ts';

  let { title, places }: { title: string; places: Place[] } = $props();
  const words = (p: Place) => (p.policy ? fill(t.people.inProject, { policy: visible(p.policy), project: visible(p.project) }) : visible(p.project));
</script>

{#if places.length > 0}
  <li>
    <b>{title}</b>
    <ul class="links">
      {#each places as place (place.to)}<li><a href={place.to}><bdi>{words(place)}</bdi></a></li>{/each}
    </ul>
  </li>
{/if}
