<!-- Wraps every page with the navigation and the current user. It shows the sign-in form in place, so the page keeps its input.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { Refusal, api, got, signedInAs, whenSignedOut, type Me } from './lib/client.ts';
  import { atTime, longZone, showTimesIn } from './lib/format.ts';
  import { connection, listen, onNews } from './lib/live.svelte.ts';
  import { onSwitch, rememberOrganization } from './lib/memberships.ts';
  import { menuOf } from './lib/menu.ts';
  import { place } from './lib/router.svelte.ts';
  import { checkSubmitter, maySubmit } from './lib/submitter.svelte.ts';
  import { visible } from './lib/text.js';
  import { who } from './lib/who.svelte.ts';
  import Icon from './parts/Icon.svelte';
  import Loading from './parts/Loading.svelte';
  import Mark from './parts/Mark.svelte';
  import Say from './parts/Say.svelte';
  import SignIn from './pages/SignIn.svelte';
  import TopBar from './parts/organizations/TopBar.svelte';
  import Trouble from './parts/Trouble.svelte';
  import { t } from './texts/index.ts';

  const me = $derived(who.me);
  const at = $derived(place.now);
  const mustEnroll = $derived(me?.twoFactorRequired === true && me.session?.strong === false);
  // A filter change keeps the page mounted, so typing is not interrupted.
  const page = $derived(at.page);
  const coming = $derived(page?.());
  let asks = $state(false);
  let trouble = $state.raw<unknown>(null);
  let waiting = $state(0);
  let nav = $state<HTMLElement>();
  let main = $state<HTMLElement>();

  onMount(() => {
    whenSignedOut(() => (asks = true));
    // Pick up a sign-in from another tab.
    document.addEventListener('visibilitychange', () => {
      if (asks && document.visibilityState === 'visible') void look();
    });
    onSwitch(() => me && void look());
  });
  // This also runs when the user navigates back from a page that needs no session.
  const needsSession = $derived(!at.gate);
  $effect(() => {
    if (needsSession) untrack(() => void look());
  });

  async function look() {
    trouble = null;
    try {
      enter(await got(api.GET('/Api/v1/Me')));
    } catch (cause) {
      asks = cause instanceof Refusal && [401, 503].includes(cause.status);
      if (!asks) trouble = cause;
    }
  }

  function enter(now: Me) {
    // A different user signed in, so none of the previous user's data may stay on the page.
    if (me && me.userId !== now.userId) location.reload();
    signedInAs(now);
    rememberOrganization(now);
    showTimesIn(now.settings?.timeZone);
    who.me = now;
    asks = false;
    if (mustEnroll) return;
    listen(now.organizationId);
    void count();
  }

  async function count() {
    if (!me || asks) return;
    const path = { organizationId: me.organizationId };
    const asked = got(api.GET('/Api/v1/{organizationId}/SigningRequests', { params: { path, query: { waitsFor: 'me' } } }));
    waiting = await asked.then((a) => a.signingRequests.length, () => waiting); // the pages report the error themselves
  }
  onNews(count);

  // No event reports that a policy gained a submitter, so each page change checks for that.
  const signedInPath = $derived(at.gate || asks || mustEnroll ? null : at.path);
  $effect(() => {
    if (me && signedInPath !== null) untrack(() => void checkSubmitter(me.organizationId));
  });

  /** A detail page, such as a request, belongs to its list's menu item but is not the list itself. */
  const belongs: Record<string, string> = { '/requests': 'requestId', '/projects': 'project', '/certificates': 'certificate', '/people': 'user' };
  const current = (to: string) => (at.path.replace(/^\/organization$/, '/settings') === to ? 'page' : at.parts[belongs[to] ?? ''] || at.path.startsWith(`${to}/`) ? 'true' : undefined);

  // A new page starts at the top, also for screen readers, and closes the mobile menu.
  let shown = '';
  $effect(() => {
    if (shown !== '' && shown !== at.path) {
      nav?.hidePopover();
      main?.focus({ preventScroll: true });
    }
    shown = at.path;
  });
</script>

{#if at.gate}
  {#await at.gate() then { default: Gate }}<Gate place={at} />{/await}
{:else if asks}
  <SignIn known={me} organizationId={at.parts['organizationId'] ?? ''} mailed={at.secret} onenter={enter} />
{:else if me && mustEnroll}
  {#await import('./pages/EnrollSecondFactor.svelte') then { default: Enroll }}<Enroll user={me} />{/await}
{:else if !me}
  <div class="gate">
    <main>
      <Mark />
      <h1 class="visually-hidden">{t.product}</h1>
      {#if trouble}<Trouble cause={trouble} again={look} />{:else}<Loading />{/if}
    </main>
  </div>
{/if}

{#if me && !at.gate && !mustEnroll}
  <div class="frame" hidden={asks}>
    <a class="skip" href="#main" onclick={(e) => (e.preventDefault(), main?.focus())}>{t.frame.skip}</a>
    <header class="side">
      <a class="brand" href="/"><Mark organization={me.organizationName ?? ''} /></a>
      <button class="menu" popovertarget="nav"><Icon name="menu" /> {t.frame.menu}</button>
      <nav class="nav" id="nav" popover aria-label={t.frame.main} bind:this={nav}>
        {#if maySubmit()}<a class="button" href="/new" aria-current={current('/new')}><Icon name="plus" /> {t.frame.newRequest}</a>{/if}
        <ul>
          {#each menuOf(me) as link (link.to)}
            <li>
              <a href={link.to} aria-current={current(link.to)}>
                <Icon name={link.icon} /> {link.text}
                {#if link.to === '/' && waiting > 0}<span class="count">{waiting}<span class="visually-hidden">{t.frame.waiting(waiting)}</span></span>{/if}
              </a>
            </li>
          {/each}
        </ul>
        <ul class="nav-footer">
          <li><a href="/organizations" aria-current={current('/organizations')}><Icon name="switch" /> {me.instanceAdministrator ? t.organizations.title : t.organizations.frame.switch}</a></li>
        </ul>
        <a class="me" href="/profile" aria-current={current('/profile')}><span><strong><bdi>{visible(me.name ?? me.slug)}</bdi></strong>{t.frame.profile}</span></a>
      </nav>
    </header>
    <div class="page">
      <TopBar />
      <main id="main" tabindex="-1" bind:this={main}>
        {#if connection.lostAt}
          <div class="notice wait" role="status">
            <h2><Icon name="offline" /> <Say text={t.states.offlineTitle} time={atTime(connection.lostAt.toISOString())} /></h2>
            <p class="small">{t.states.offline}</p>
          </div>
        {/if}
        {#if at.parts['organizationId'] && at.parts['organizationId'].toLowerCase() !== me.organizationId}
          <div class="notice wait" role="status">
            <p><b>{t.organizations.frame.otherTitle}</b></p>
            <p class="small"><Say text={t.organizations.frame.other} name={me.organizationName ?? ''} /> <a href="/switch/{at.parts['organizationId'].toLowerCase()}?next={encodeURIComponent(at.path)}">{t.organizations.frame.switch}</a></p>
          </div>
        {/if}
        {#key at.path}
          {#if coming}
            {#await coming}<Loading />{:then { default: Page }}<Page {me} place={at} />{:catch cause}<Trouble {cause} again={() => location.reload()} />{/await}
          {/if}
        {/key}
      </main>
      <footer><Say text={t.time.foot} zone={longZone()} profile={{ href: '/profile#times', text: t.time.yourProfile }} /></footer>
    </div>
  </div>
{/if}
