<!-- Lists the user's sessions.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { program } from '../../lib/agent.ts';
  import { api, got, words, type Session } from '../../lib/client.ts';
  import { atTime } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';

  let sessions = $state.raw<Session[]>([]);
  let trouble = $state('');

  async function load() {
    sessions = (await got(api.GET('/Api/v1/Sessions'))).sessions;
  }
  async function attempt(what: () => Promise<void>) {
    trouble = '';
    await what().catch((cause: unknown) => (trouble = words(cause)));
  }
  onMount(() => attempt(load));
  const end = (sessionId: string) =>
    attempt(async () => {
      await got(api.DELETE('/Api/v1/Sessions/{sessionId}', { params: { path: { sessionId } } }));
      await load();
    });
  const endAll = () =>
    attempt(async () => {
      await got(api.DELETE('/Api/v1/Sessions'));
      location.assign('/');
    });
</script>

<section class="card" aria-labelledby="devices">
  <div class="head">
    <h2 id="devices">{t.profile.devices}</h2>
    <p class="small soft">{t.profile.devicesText}</p>
  </div>
  <ul class="rows">
    {#each sessions as s (s.sessionId)}
      {@const name = visible(program(s.agent))}
      <li>
        <div class="split">
          <h3><Icon name={/phone|android|ios/i.test(name) ? 'phone' : 'device'} /> <bdi>{name}</bdi></h3>
          {#if s.current}<span class="tag plain">{t.profile.thisOne}</span>{:else}<button class="quiet" onclick={() => end(s.sessionId)}>{t.profile.end}<span class="visually-hidden">{` (${name})`}</span></button>{/if}
        </div>
        <p class="small soft">{t.profile.deviceSince(atTime(s.openedAt), atTime(s.seenAt))}{#if s.address}<Say text={t.profile.deviceFrom} address={s.address} />{/if}</p>
      </li>
    {/each}
  </ul>
  {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
  <div class="actions"><button onclick={endAll}>{t.profile.endEverywhere}</button></div>
</section>
