<!-- Handles a first-run link or a registration link: the user creates an organization and an account, and is signed in.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { Refusal, api, got, words, type Schemas } from '../lib/client.ts';
  import { Attempt } from '../lib/form.svelte.ts';
  import { announceSwitch } from '../lib/memberships.ts';
  import Field from '../parts/Field.svelte';
  import Mark from '../parts/Mark.svelte';
  import OrganizationFields, { emptyOrganization } from '../parts/organizations/OrganizationFields.svelte';
  import SignupOffer from '../parts/organizations/SignupOffer.svelte';
  import type { GateProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { place }: GateProps = $props();
  const text = t.organizations.setup;
  const token = $derived(place.secret);
  let link = $state.raw<Schemas['SignupLink'] | null>(null);
  let stage = $state<'open' | 'invalid' | 'created'>('open');
  let error = $state('');
  let values = $state(emptyOrganization());
  let password = $state('');
  const attempt = new Attempt([...Object.keys(emptyOrganization()), 'password']);

  async function load() {
    error = '';
    try {
      link = await got(api.POST('/Api/v1/Signup/Link', { body: { token } }));
      values.email = link.address ?? '';
    } catch (cause) {
      if (cause instanceof Refusal && (cause.code === 'signup.link' || cause.status === 400)) stage = 'invalid';
      else error = words(cause);
    }
  }
  onMount(load);

  async function createAndSignIn() {
    const { email, ...names } = values;
    const { organizationId } = await got(api.POST('/Api/v1/Signup', { body: { token, ...names, password, ...(link?.firstRun && { email }) } }));
    history.replaceState(null, '', '/');
    try {
      await got(api.POST('/Api/v1/Sessions', { body: { address: email, password, organizationId } }));
      announceSwitch();
      location.assign('/');
    } catch {
      stage = 'created';
    }
  }

  function submit(event: SubmitEvent) {
    event.preventDefault();
    void attempt.make(createAndSignIn);
  }
</script>

<svelte:head><title>{t.title(t.organizations.register.title)}</title></svelte:head>
<!-- Opening another link in this tab changes only the fragment. -->
<svelte:window onhashchange={() => location.reload()} />

<div class="gate roomy">
  <main>
    <Mark />
    <section class="card">
      {#if stage !== 'open'}
        <div class="head" role="alert">
          <h1>{stage === 'invalid' ? text.deadTitle : text.createdTitle}</h1>
          <p>{stage === 'invalid' ? text.dead : text.created}</p>
        </div>
        <button onclick={() => location.assign('/')}>{t.signIn.title}</button>
        {#if stage === 'invalid'}<SignupOffer />{/if}
      {:else if link}
        <div class="head">
          <h1>{text.title}</h1>
          <p class="soft">{link.firstRun ? text.firstRun : text.registered}</p>
        </div>
        <form onsubmit={submit}>
          <OrganizationFields bind:values wrong={attempt.wrong} own fixedEmail={!link.firstRun}>
            <Field label={t.organizations.form.password} hint={t.link.hint} type="password" autocomplete="new-password" required wrong={attempt.wrong['password']} bind:value={password} />
          </OrganizationFields>
          {#if attempt.trouble}<p class="problem" role="alert">{attempt.trouble}</p>{/if}
          <button class="primary" aria-disabled={attempt.busy}>{t.organizations.form.create}</button>
        </form>
      {:else}
        <h1 class="visually-hidden">{t.organizations.register.title}</h1>
        {#if error}
          <p class="problem" role="alert">{error}</p>
          <button class="primary" onclick={load}>{t.states.again}</button>
        {:else}
          <p role="status">{t.states.moment}</p>
        {/if}
      {/if}
    </section>
  </main>
</div>
