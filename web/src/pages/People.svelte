<!-- Lists users, groups, CI users and API tokens. If the URL selects a user or group, its details replace the list.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import { Refusal, type Token } from '../lib/client.ts';
  import { left, shortZone, when } from '../lib/format.ts';
  import type { IconName } from '../lib/icons.ts';
  import { go, settled } from '../lib/router.svelte.ts';
  import { visible } from '../lib/text.js';
  import Blank from '../parts/Blank.svelte';
  import Icon from '../parts/Icon.svelte';
  import Loading from '../parts/Loading.svelte';
  import Say from '../parts/Say.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { addressWith } from '../parts/people/address.ts';
  import { named, nameOf, placesOf, readDirectory, readWritten, tokensOf, type Directory, type Group, type User, type Written } from '../parts/people/directory.ts';
  import AllTokens from '../parts/people/AllTokens.svelte';
  import Invite from '../parts/people/Invite.svelte';
  import NewGroup from '../parts/people/NewGroup.svelte';
  import NoPermission from '../parts/people/NoPermission.svelte';
  import OneGroup from '../parts/people/OneGroup.svelte';
  import Person from '../parts/people/Person.svelte';
  import TwoFactorBadge from '../parts/people/TwoFactorBadge.svelte';
  import { changesPeople } from '../lib/may.ts';
  import type { PageProps } from '../pages.ts';
  import { t } from '../texts/index.ts';

  let { me, place }: PageProps = $props();
  let all = $state.raw<Directory | null>(null);
  let written = $state.raw<Written | null | undefined>(undefined);
  let trouble = $state.raw<unknown>(null);
  let said = $state('');
  let invite = $state<Invite>();
  let newGroup = $state<NewGroup>();
  let searched = $state('');

  async function load() {
    trouble = null;
    try {
      all = await readDirectory(me);
      written = await readWritten(me, all);
    } catch (cause) {
      trouble = cause;
    }
  }
  onMount(async () => {
    await load();
    settled(place);
  });

  // --- selection ---
  const slug = $derived(place.path === '' ? '' : location.hash.slice(1)); // 'place' changes with each URL, which reruns this
  const user = $derived(all?.users.find((u) => u.slug === slug));
  const group = $derived(all?.groups.find((g) => g.slug === slug));
  async function show(which: string) {
    go(`${addressWith('/people', place.query, '', '')}#${which}`);
    await tick();
    heading()?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  const heading = () => document.querySelector<HTMLElement>('h2.chosen');
  async function made(words: string, which: string) {
    said = words;
    await load();
    if (which) await show(which);
  }
  async function gone(words: string) {
    said = words;
    go(addressWith('/people', place.query, '', ''));
    await load();
  }

  // --- list ---
  type Tab = '' | 'people' | 'groups' | 'servers' | 'tokens';
  const tab = $derived((place.query.get('show') ?? '') as Tab);
  const fits = (...words: (string | undefined)[]) => words.some((word) => word?.toLowerCase().includes(searched.trim().toLowerCase()));
  const byName = (a: { name?: string; slug: string }, b: { name?: string; slug: string }) => (a.name || a.slug).localeCompare(b.name || b.slug);
  const persons = $derived((all?.users ?? []).filter((u) => !u.isCi && ['', 'people'].includes(tab) && fits(u.name, u.slug, u.email)).sort((a, b) => Number(a.disabled) - Number(b.disabled) || byName(a, b)));
  const servers = $derived((all?.users ?? []).filter((u) => u.isCi && ['', 'servers'].includes(tab) && fits(u.name, u.slug)).sort(byName));
  const groups = $derived((all?.groups ?? []).filter((g) => ['', 'groups'].includes(tab) && fits(g.name, g.slug)).sort(byName));
  const many = $derived((all?.users.length ?? 0) + (all?.groups.length ?? 0) > 12 || (tab === 'tokens' && (all?.tokens.length ?? 0) > 12));

  interface State {
    icon: IconName;
    tone: 'good' | 'none' | 'wait';
    word: string;
  }
  const SOON_MS = 14 * 86_400_000;
  /** Returns when the last API token expires, which is when builds start to fail. */
  function lastEnd(tokens: Token[]): string | undefined {
    const ends = tokens.map((one) => one.expiresAt ?? '');
    return ends.includes('') ? undefined : ends.sort().at(-1);
  }
  function stateOf(u: User, tokens: Token[]): State {
    if (u.forgotten) return { icon: 'stop', tone: 'none', word: t.people.forgotten };
    if (u.disabled) return { icon: 'stop', tone: 'none', word: t.people.disabled };
    if (u.isCi && tokens.length === 0) return { icon: 'lock', tone: 'none', word: t.people.noToken };
    const end = u.isCi ? lastEnd(tokens) : undefined;
    if (end && new Date(end).getTime() - Date.now() < SOON_MS) return { icon: 'clock', tone: 'wait', word: t.people.tokenEnds(left(end).words) };
    if (u.invitedUntil && new Date(u.invitedUntil) > new Date()) return { icon: 'mail', tone: 'none', word: t.people.invited };
    return { icon: 'checked', tone: 'good', word: t.people.active };
  }
  function mayOf(u: User): string {
    if (u.disabled) return t.people.mayNothingNow;
    const some = u.roles.map((role) => t.people.roles[role]?.[0] ?? role);
    if (all?.policies?.some((p) => p.approvers.some((a) => a.userId === u.userId))) some.push(t.people.mayApprove);
    if (all?.policies?.some((p) => p.submitters.some((s) => s.userId === u.userId))) some.push(t.people.maySend);
    if (some.length === 0) return all?.policies ? t.people.mayNothing : '';
    return some.join(', ');
  }
  function mayOfGroup(g: Group): string {
    if (!all || !written) return '';
    const places = placesOf(all, written, g);
    return t.people.namedIn(new Set([...places.approves, ...places.sends].map((p) => p.to)).size, new Set([...places.reads, ...places.configures].map((p) => p.to)).size);
  }
  const usedOf = (tokens: Token[]) => when(tokens.map((one) => one.lastUsedAt ?? '').sort().at(-1));
  const lastSeen = (u: User, tokens: Token[]) => (u.isCi ? usedOf(tokens) && t.activity.users.tokenUsed(usedOf(tokens)) : when(u.lastSignInAt));
  const zone = shortZone();
</script>

<svelte:head><title>{t.title(t.people.title)}</title></svelte:head>

{#snippet outcome()}
  {#if said}<p class="notice good" role="status" id="said">{said}</p>{/if}
{/snippet}
{#snippet link(of: { slug: string }, name: string)}
  <a class="name" href="#{of.slug}" onclick={(e) => (e.preventDefault(), (said = ''), void show(of.slug))}><bdi>{visible(name)}</bdi></a>
{/snippet}
{#snippet person(u: User)}
  {@const tokens = all ? tokensOf(all, u) : []}
  {@const is = stateOf(u, tokens)}
  <tr>
    <td class="first">
      {#if u.isCi}<span class="ci-badge">{t.ciUser}</span>{/if}{@render link(u, nameOf(u))}{#if u.name}<span class="user-slug" translate="no">{` (${u.slug})`}</span>{/if}
      <span class="sub">{#if u.isCi}<Say text={t.people.answeredBy} who={all && u.responsible ? named(all, u.responsible) : ''} />{:else}<bdi>{visible(u.email)}</bdi>{/if}</span>
    </td>
    <td><span class={['state badge', is.tone]}><Icon name={is.icon} /> {is.word}</span></td>
    <td class="row">{mayOf(u)}</td>
    {#if u.secondFactor === undefined}<td></td>{:else}<td data-label="{t.activity.users.twoFactor}:"><TwoFactorBadge on={u.secondFactor} /></td>{/if}
    <td class="when" data-label={u.isCi ? undefined : t.activity.users.signedIn}>{lastSeen(u, tokens)}</td>
  </tr>
{/snippet}

{#if trouble instanceof Refusal && trouble.status === 403}
  <div class="lead"><h1>{t.people.title}</h1></div>
  <NoPermission {me} title={t.people.closed.people} />
{:else}
  <div class="lead with-actions">
    <div>
      <h1>{t.people.title}</h1>
      <p class="soft"><Say text={t.people.lead} organization={{ href: '/organization', text: t.people.toOrganization }} /></p>
    </div>
    {#if all && changesPeople(me)}
      <div class="actions">
        <button onclick={() => newGroup?.ask()}><Icon name="plus" /> {t.people.newGroup}</button>
        <button onclick={() => invite?.ask('server')}><Icon name="plus" /> {t.people.newServer}</button>
        <button onclick={() => invite?.ask('person')}><Icon name="mail" /> {t.people.invite}</button>
      </div>
    {/if}
  </div>
  {@render outcome()}

  {#if !all}
    {#if trouble}<Trouble cause={trouble} again={load} />{:else}<Loading />{/if}
  {:else if user || group}
    <p><a href={addressWith('/people', place.query, '', '')} onclick={() => (said = '')}>← {t.activity.users.back}</a></p>
    {#if trouble}<Trouble cause={trouble} again={load} />{/if}
    {#key slug}
      {#if user}<Person {me} {user} {all} {written} onchange={load} />{:else if group}<OneGroup {me} {group} {all} {written} onchange={load} ongone={gone} />{/if}
    {/key}
  {:else}
    <nav class="tabs" aria-label={t.people.quick}>
      {#each Object.entries(t.people.tabs) as [key, text] (key)}<a href={addressWith('/people', place.query, 'show', key)} aria-current={tab === key ? 'page' : undefined}>{text}</a>{/each}
    </nav>
    {#if many}
      <form class="filters" role="search" onsubmit={(e) => e.preventDefault()}>
        <div class="field search"><label for="who">{t.people.search}</label> <input id="who" type="search" autocomplete="off" spellcheck="false" bind:value={searched} /></div>
      </form>
    {/if}
    {#if trouble}<Trouble cause={trouble} again={load} />{/if}
    {#if tab === 'tokens'}
      <AllTokens {me} {all} matches={fits} onchange={load} />
    {:else if persons.length + groups.length + servers.length > 0}
      <section class="card sheet" aria-label={t.people.list}>
        <table class="list directory">
          <thead>
            <tr><th scope="col">{t.people.name}</th><th scope="col">{t.people.state}</th><th scope="col">{t.people.may}</th><th scope="col">{t.activity.users.twoFactor}</th><th scope="col">{t.activity.users.lastSignIn(zone)}</th></tr>
          </thead>
          <tbody>
            {#each persons as u (u.userId)}{@render person(u)}{/each}
            {#each groups as g (g.id)}
              <tr>
                <td class="first">{@render link(g, g.name)} <span class="sub">{t.people.group}</span></td>
                <td><span class="state none"><Icon name="people" /> {t.people.members(g.members.length)}</span></td>
                <td class="row">{mayOfGroup(g)}</td>
                <td></td>
                <td></td>
              </tr>
            {/each}
            {#each servers as u (u.userId)}{@render person(u)}{/each}
          </tbody>
        </table>
      </section>
    {:else if searched}
      <Blank icon="people" title={t.people.noneTitle} text={t.people.none} />
    {:else}
      <Blank icon="people" title={tab === 'servers' ? t.people.noServers : t.people.noGroups} text={tab === 'servers' ? t.people.noServersText : t.people.noGroupsText} />
    {/if}
  {/if}
  {#if all}
    <Invite bind:this={invite} {me} {all} onmade={made} />
    <NewGroup bind:this={newGroup} {me} {all} onmade={made} />
  {/if}
{/if}
