<!-- Creates what a build needs to submit to a signing policy: a CI user among the submitters, and an API token.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { api, got, type Me, type Policy as Row, type Schemas, type Token } from '../../lib/client.ts';
  import { Attempt, ifMatch, isPending } from '../../lib/form.svelte.ts';
  import { changesPeople } from '../../lib/may.ts';
  import type { Policy } from '../../lib/setup/policy.ts';
  import { visible } from '../../lib/text.js';
  import { userLabel } from '../../lib/user.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Command from './Command.svelte';

  interface Props {
    me: Me;
    projectName: string;
    row: Row;
    /** The policy's settings, or null if the user may not change them. */
    entity: Policy | null;
    onchange: () => Promise<void>;
  }
  let { me, projectName, row, entity, onchange }: Props = $props();
  const id = $props.id();
  const path = $derived({ organizationId: me.organizationId });
  const words = t.projects.ci;

  let users = $state.raw<Schemas['User'][]>([]);
  /** The organization's API tokens, or null if they are unknown. */
  let tokens = $state.raw<Token[] | null>(null);
  async function load() {
    if (!changesPeople(me)) return;
    const params = { params: { path } };
    [{ users }, { tokens }] = await Promise.all([got(api.GET('/Api/v1/{organizationId}/Users', params)), got(api.GET('/Api/v1/{organizationId}/Tokens', params))]);
  }
  onMount(() => void load().catch(() => {})); // on failure, only the offer is missing

  const ciSubmitters = $derived(row.submitters.filter((s) => s.isCi));
  const isSubmitter = (userId: string) => ciSubmitters.some((s) => s.userId === userId);
  const isUsable = (token: Token) =>
    isSubmitter(token.userId) && !token.revoked && (!token.expiresAt || new Date(token.expiresAt) > new Date()) && (token.policies?.includes(`${row.projectSlug}/${row.signingPolicySlug}`) ?? true);
  const needsUser = $derived(ciSubmitters.length === 0);
  const needsToken = $derived(tokens !== null && !tokens.some(isUsable) && (entity?.trustedBuilds ?? []).length === 0);
  const maySetUp = $derived(changesPeople(me) && (!needsUser || entity !== null));
  const candidates = $derived(users.filter((u) => u.isCi && !u.disabled && (needsUser || isSubmitter(u.userId))));
  const owners = $derived(users.filter((u) => !u.isCi && !u.disabled));

  let open = $state(false);
  /** The ID of the selected CI user, or '' for a new one. */
  let userId = $state('');
  let slug = $state('');
  let owner = $state('');
  let secret = $state('');
  let policyPending = $state(false);
  const attempt = new Attempt(['slug', 'responsible']);
  const ownerApproves = $derived(row.quorum > 0 && row.approvers.some((a) => a.userId === owners.find((u) => u.slug === owner)?.userId));

  function start() {
    slug = `${row.projectSlug.slice(0, 97)}-ci`;
    userId = (candidates.find((u) => u.slug === slug) ?? (needsUser ? undefined : candidates[0]))?.userId ?? '';
    owner = me.slug;
    open = true;
  }

  /** Creates the CI user and selects it, so that a retry after a later error does not create it again. */
  async function createUser() {
    const body = { slug, name: words.userName(projectName.slice(0, 90)), isCi: true, responsible: owner };
    if (users.some((u) => u.name === body.name)) body.name = slug;
    await got(api.POST('/Api/v1/{organizationId}/Users', { params: { path }, body }));
    await load();
    userId = candidates.find((u) => u.slug === slug)?.userId ?? '';
    if (userId === '') throw new Error(words.userPending);
  }

  async function addSubmitter(policy: Policy) {
    const entityPath = { ...path, entityId: policy.id };
    const current = await got(api.GET('/Api/v1/{organizationId}/SigningPolicies/{entityId}', { params: { path: entityPath } }));
    const submitters = [...new Set([...(current.submitters ?? []), ...users.filter((u) => u.userId === userId).map((u) => u.slug)])];
    policyPending = isPending(await got(api.PUT('/Api/v1/{organizationId}/SigningPolicies/{entityId}', { params: { path: entityPath, header: ifMatch(current.revision) }, body: { submitters } })));
  }

  function unusedTokenName(): string {
    const base = row.signingPolicySlug.slice(0, 90);
    const used = (tokens ?? []).filter((token) => token.userId === userId).map((token) => token.name);
    let name = base;
    for (let n = 2; used.includes(name); n++) name = `${base}-${n}`;
    return name;
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    await attempt.make(async () => {
      if (userId === '') await createUser();
      if (entity && !isSubmitter(userId) && !policyPending) await addSubmitter(entity);
      secret = (await got(api.POST('/Api/v1/{organizationId}/Tokens', { params: { path }, body: { name: unusedTokenName(), userId } }))).token;
      return {};
    });
    if (secret !== '') await onchange();
  }
</script>

{#if secret !== ''}
  <div class="notice good" role="status">
    <h3>{t.profile.tokenMade}</h3>
    {#if policyPending}<p class="small">{words.policyPending}</p>{/if}
    <Command line={secret} />
  </div>
{:else if needsUser || needsToken}
  <div class="notice">
    <h3>{needsUser ? words.noUser : words.noToken}</h3>
    <p class="small">{words.noUserText} {maySetUp ? '' : words.askAdministrator}</p>
    {#if open}
      <form class="parts" onsubmit={submit}>
        <div class="field-grid">
          <div class="field">
            <label for="{id}-user">{words.user}</label>
            <select id="{id}-user" required={!needsUser} bind:value={userId}>
              {#if needsUser}<option value="">{words.newUser}</option>{/if}
              {#each candidates as u (u.userId)}<option value={u.userId}>{visible(userLabel(u))}</option>{/each}
            </select>
          </div>
          {#if userId === ''}
            <Field label={words.userSlug} required pattern="[a-z0-9._\-]+" maxlength={100} autocapitalize="none" autocomplete="off" spellcheck="false" wrong={attempt.wrong['slug']} bind:value={slug} />
            <div class="field">
              <label for="{id}-owner">{words.owner}</label>
              <select id="{id}-owner" required aria-describedby="{id}-owner-hint" bind:value={owner}>
                {#each owners as u (u.userId)}<option value={u.slug}>{visible(userLabel(u))}</option>{/each}
              </select>
              <p class={attempt.wrong['responsible'] || ownerApproves ? 'problem small' : 'hint'} id="{id}-owner-hint">{attempt.wrong['responsible'] ?? (ownerApproves ? words.ownerApproves : words.ownerHint)}</p>
            </div>
          {/if}
        </div>
        {#if attempt.trouble}<p class="problem" role="alert">{attempt.trouble}</p>{/if}
        <div class="actions">
          <button class="primary" aria-disabled={attempt.busy}>{userId === '' ? words.createBoth : words.create}</button>
          <button type="button" onclick={() => (open = false)}>{t.states.cancel}</button>
        </div>
      </form>
    {:else if maySetUp && tokens !== null}
      <div class="actions"><button class="primary" type="button" onclick={start}>{needsUser ? words.start : words.startToken}</button></div>
    {/if}
  </div>
{/if}
