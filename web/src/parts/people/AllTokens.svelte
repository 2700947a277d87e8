<!-- Lists all API tokens of the organization, including revoked and expired ones.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, type Me, type Token } from '../../lib/client.ts';
  import { Attempt } from '../../lib/form.svelte.ts';
  import { date, when } from '../../lib/format.ts';
  import { changesPerson } from '../../lib/may.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Blank from '../Blank.svelte';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import UserName from '../UserName.svelte';
  import { works, type Directory, type User } from './directory.ts';

  interface Props {
    me: Me;
    all: Directory;
    /** Returns whether one of the texts matches the search. */
    matches: (...texts: (string | undefined)[]) => boolean;
    onchange: () => Promise<void>;
  }
  let { me, all, matches, onchange }: Props = $props();
  const id = $props.id();
  const text = t.activity.tokens;
  const rows = $derived(
    all.tokens
      .map((token) => ({ token, user: all.users.find((u) => u.userId === token.userId) }))
      .filter(({ token, user }) => matches(token.name, user?.name, user?.slug, user?.email))
      .sort((a, b) => Number(works(b.token)) - Number(works(a.token)) || (a.user?.slug ?? '').localeCompare(b.user?.slug ?? '') || a.token.name.localeCompare(b.token.name)),
  );
  function statusOf(token: Token, user: User | undefined): string {
    if (!works(token)) return token.revoked ? text.revoked : text.expired;
    return user?.disabled ? text.userDisabled : text.active;
  }
  const mayRevoke = (user: User | undefined) => user !== undefined && (changesPerson(me, user) || user.responsible === me.slug || user.userId === me.userId);

  let selected = $state.raw<{ tokenId: string; label: string } | null>(null);
  let dialog = $state<HTMLDialogElement>();
  const revoking = new Attempt();
  function confirm(tokenId: string, label: string) {
    selected = { tokenId, label };
    revoking.clear();
    dialog?.showModal();
  }
  async function revoke(event: SubmitEvent) {
    event.preventDefault();
    const path = { organizationId: me.organizationId, tokenId: selected?.tokenId ?? '' };
    if (!(await revoking.make(() => got(api.DELETE('/Api/v1/{organizationId}/Tokens/{tokenId}', { params: { path } }))))) return;
    dialog?.close();
    await onchange();
  }
</script>

{#if rows.length > 0}
  <section class="card sheet" aria-label={text.list}>
    <table class="list directory">
      <thead>
        <tr><th scope="col">{text.name}</th><th scope="col">{text.user}</th><th scope="col">{text.status}</th><th scope="col">{text.expires}</th><th scope="col">{text.used}</th><th scope="col">{text.actions}</th></tr>
      </thead>
      <tbody>
        {#each rows as { token, user } (token.tokenId)}
          {@const status = statusOf(token, user)}
          {@const label = `${user?.slug ?? ''}/${token.name}`}
          <tr>
            <td class="row"><span class="name"><bdi>{visible(token.name)}</bdi></span>{#if token.policies || token.networks}<span class="sub">{text.restricted}</span>{/if}</td>
            <td class="row">{#if user}<a href="/people#{user.slug}"><UserName {user} /></a>{/if}</td>
            <td><span class={['state badge', status === text.active ? 'good' : 'none']}><Icon name={status === text.active ? 'checked' : 'stop'} /> {status}</span></td>
            <td class="when" data-label="{text.expires}:">{token.expiresAt ? date(token.expiresAt) : text.never}</td>
            <td class="when" data-label="{text.used}:">{when(token.lastUsedAt) || text.never}</td>
            <td class="row">{#if works(token) && mayRevoke(user)}<button class="quiet" onclick={() => confirm(token.tokenId, label)}>{text.revoke}<span class="visually-hidden">{` ${visible(label)}`}</span></button>{/if}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  </section>
{:else}
  <Blank icon="lock" title={text.none} text={text.noneText} />
{/if}

<dialog class="confirm against" bind:this={dialog} aria-labelledby="{id}-question">
  <form onsubmit={revoke}>
    <h2 id="{id}-question"><Say text={text.question} name={selected?.label ?? ''} /></h2>
    <p>{text.questionText}</p>
    {#if revoking.trouble}<p class="problem" role="alert">{revoking.trouble}</p>{/if}
    <div class="actions">
      <button class="deny" aria-disabled={revoking.busy}>{text.revoke}</button>
      <button type="button" onclick={() => dialog?.close()}>{t.states.cancel}</button>
    </div>
  </form>
</dialog>
