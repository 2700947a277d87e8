<!-- Confirms a sign-in of the CLI on this computer. It requires a click, because anyone could have sent the link.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, words } from '../lib/client.ts';
  import { go } from '../lib/router.svelte.ts';
  import Mark from '../parts/Mark.svelte';
  import Say from '../parts/Say.svelte';
  import type { GateProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { place }: GateProps = $props();
  const of = (name: string) => place.query.get(name) ?? '';
  const body = $derived({ then: of('then'), challenge: of('challenge') });
  let trouble = $state('');

  // Without the CLI's parameters this is the plain sign-in URL, and every page handles sign-in itself.
  $effect(() => {
    if (!of('provider') || !body.then || !body.challenge) {
      go('/', true);
      location.reload();
    }
  });

  async function signIn() {
    trouble = '';
    try {
      location.assign((await got(api.POST('/Api/v1/Providers/{provider}/SignIn', { params: { path: { provider: of('provider') } }, body }))).location);
    } catch (cause) {
      trouble = words(cause);
    }
  }
</script>

<svelte:head><title>{t.title(t.signIn.title)}</title></svelte:head>

<div class="gate">
  <main>
    <Mark />
    <section class="card">
      <div class="head">
        <h1>{t.commandLine.title}</h1>
        <p><Say text={t.commandLine.text} command={{ code: 'countersign login' }} /></p>
      </div>
      {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
      <button class="primary" onclick={signIn}>{t.signIn.goOn}</button>
    </section>
  </main>
</div>
