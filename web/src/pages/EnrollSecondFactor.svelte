<!-- Replaces the application while the session does not meet the organization's requirement of two-factor authentication.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { words, type Me } from '../lib/client.ts';
  import { signOut } from '../lib/who.svelte.ts';
  import Mark from '../parts/Mark.svelte';
  import Say from '../parts/Say.svelte';
  import Authenticator from '../parts/profile/Authenticator.svelte';
  import Passkeys from '../parts/profile/Passkeys.svelte';
  import { t } from '../texts/index.ts';

  let { user }: { user: Me } = $props();
  const text = t.passkeys.required;
  // The page keeps its own copy, so that it stays open until the user has saved the recovery codes.
  let me = $state.raw(untrack(() => user));
  let error = $state('');
  const enrolledElsewhere = untrack(() => user.account?.secondFactor ?? false);
  const leave = () => signOut().catch((cause: unknown) => (error = words(cause)));
</script>

<svelte:head><title>{t.title(text.title)}</title></svelte:head>

<div class="gate">
  <main>
    <Mark organization={me.organizationName ?? ''} />
    <section class="card">
      <div class="head">
        <h1>{text.title}</h1>
        <p class="soft">{#if me.session?.strong}{text.done}{:else}<Say text={enrolledElsewhere ? text.again : text.text} organization={me.organizationName ?? t.product} />{/if}</p>
      </div>
      {#if !enrolledElsewhere}
        <h2 class="visually-hidden">{t.profile.signingIn}</h2>
        <ul class="rows">
          <li><Passkeys bind:me /></li>
          <li><Authenticator bind:me /></li>
        </ul>
      {/if}
      {#if error}<p class="problem" role="alert">{error}</p>{/if}
      {#if me.session?.strong}<button class="primary" onclick={() => location.reload()}>{text.goOn}</button>{/if}
      <p class="small"><button class="quiet" onclick={leave}>{t.profile.signOut}</button></p>
    </section>
  </main>
</div>
