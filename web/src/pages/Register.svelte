<!-- Starts self-registration: the visitor enters an e-mail address and receives a link that creates an organization.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got } from '../lib/client.ts';
  import { Attempt } from '../lib/form.svelte.ts';
  import Field from '../parts/Field.svelte';
  import Mark from '../parts/Mark.svelte';
  import Say from '../parts/Say.svelte';
  import type { GateProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { place }: GateProps = $props();
  const text = t.organizations.register;
  let address = $derived(place.query.get('address') ?? '');
  const attempt = new Attempt(['address']);

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void attempt.make(() => got(api.POST('/Api/v1/Signup/Register', { body: { address } })));
  }
</script>

<svelte:head><title>{t.title(text.title)}</title></svelte:head>

<div class="gate">
  <main>
    <Mark />
    <section class="card">
      {#if attempt.done}
        <div class="head" role="status">
          <h1>{text.sentTitle}</h1>
          <p><Say text={text.sent} {address} /></p>
        </div>
      {:else}
        <div class="head">
          <h1>{text.title}</h1>
          <p class="soft">{text.text}</p>
        </div>
        <form onsubmit={submit}>
          <Field label={t.organizations.form.email} type="email" autocomplete="email" required wrong={attempt.wrong['address']} bind:value={address} />
          {#if attempt.trouble}<p class="problem" role="alert">{attempt.trouble}</p>{/if}
          <button class="primary" aria-disabled={attempt.busy}>{text.send}</button>
        </form>
      {/if}
      <p class="small"><button class="quiet" onclick={() => location.assign('/')}>{t.signIn.back}</button></p>
    </section>
  </main>
</div>
