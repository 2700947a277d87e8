<!-- Shows a sign-in button for each identity provider.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, words } from '../lib/client.ts';
  import { visible } from '../lib/text.js';
  import { t } from '../texts/index.ts';

  interface Props {
    /** The page to open after sign-in. */
    then: string;
    /** The link of the invitation that led here. */
    link?: string;
    /** Sign in in a new tab, so this page keeps its input. */
    apart?: boolean;
  }
  let { then, link = '', apart = false }: Props = $props();
  let providers = $state.raw<{ provider: string; name: string }[]>([]);
  let trouble = $state('');

  onMount(async () => {
    // If this fails, password sign-in remains and reports its own errors.
    providers = await got(api.GET('/Api/v1/Providers')).then((a) => a.providers, () => []);
  });

  async function go(provider: string) {
    trouble = '';
    const tab = apart ? window.open() : window; // browsers open a tab only during a click, not after a response
    try {
      const answer = await got(api.POST('/Api/v1/Providers/{provider}/SignIn', { params: { path: { provider } }, body: { then, ...(link && { link }) } }));
      tab?.location.assign(answer.location);
    } catch (cause) {
      if (apart) tab?.close();
      trouble = words(cause);
    }
  }
</script>

{#each providers as p (p.provider)}
  <button onclick={() => go(p.provider)}>{link ? t.signIn.useProvider(visible(p.name)) : t.signIn.withProvider(visible(p.name))}</button>
{/each}
{#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
{#if providers.length > 0}<p class="or">{t.signIn.orPassword}</p>{/if}
