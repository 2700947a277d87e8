<!-- Manages the user's password, passkeys and authenticator.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { Refusal, api, got, words, type Me } from '../../lib/client.ts';
  import { confirmWithPasskey } from '../../lib/confirmation.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';
  import Authenticator from './Authenticator.svelte';
  import Passkeys from './Passkeys.svelte';

  let { me = $bindable() }: { me: Me } = $props();
  let changing = $state(false);
  let password = $state('');
  let newPassword = $state('');
  let wrong = $state<string | undefined>(undefined);
  let trouble = $state('');
  let changed = $state(false);
  let byPasskey = $state(false);

  async function change(event: SubmitEvent) {
    event.preventDefault();
    trouble = '';
    wrong = undefined;
    try {
      const proof = byPasskey ? { passkey: await confirmWithPasskey() } : { password };
      await got(api.PUT('/Api/v1/Me/Password', { body: { ...proof, newPassword } }));
      changing = false;
      changed = true;
      password = newPassword = '';
    } catch (cause) {
      wrong = cause instanceof Refusal ? (cause.fields['newPassword'] ?? cause.fields['password'])?.[0] : undefined;
      if (!wrong) trouble = words(cause);
    }
  }
</script>

<section class="card" aria-labelledby="signing-in">
  <h2 id="signing-in">{t.profile.signingIn}</h2>
  <ul class="rows">
    <li><Passkeys bind:me /></li>
    <li><Authenticator bind:me /></li>
    <li>
      <div class="split">
        <h3><Icon name="lock" /> {t.profile.password}</h3>
        {#if me.account?.password && !changing}<button class="quiet" onclick={() => ((changing = true), (changed = byPasskey = false))}>{t.profile.changePassword}</button>{/if}
      </div>
      {#if changed}<p class="small" role="status">{t.profile.passwordChanged}</p>{/if}
      {#if !me.account?.password}<p class="small soft">{t.profile.noPassword}</p>{/if}
      {#if changing}
        <form onsubmit={change}>
          <input type="email" autocomplete="username" value={me.email} hidden />
          {#if me.account?.passkeys}<label class="choice"><input type="checkbox" bind:checked={byPasskey} /> {t.passkeys.confirm}</label>{/if}
          {#if !byPasskey}<Field label={t.profile.oldPassword} type="password" autocomplete="current-password" required bind:value={password} />{/if}
          <Field label={t.profile.newPassword} hint={t.link.hint} type="password" autocomplete="new-password" required {wrong} bind:value={newPassword} />
          <p class="small soft">{t.profile.passwordText}</p>
          {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
          <div class="actions"><button class="primary">{t.profile.updatePassword}</button> <button type="button" onclick={() => (changing = false)}>{t.states.cancel}</button></div>
        </form>
      {/if}
    </li>
  </ul>
</section>
