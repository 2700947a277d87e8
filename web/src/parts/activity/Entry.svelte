<!-- Shows one activity entry as an item of a list with the class "log".
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { AuditEvent } from '../../lib/activity.ts';
  import { atTime, count } from '../../lib/format.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';
  import Say from '../Say.svelte';
  import Fields from '../people/Fields.svelte';
  import Told from '../people/Told.svelte';

  interface Props {
    organizationId: string;
    event: AuditEvent;
    /** The formatted time of the entry. */
    time: string;
    /** Whether to omit the link to the changed entity. */
    gone?: boolean;
  }
  let { organizationId, event, time, gone = false }: Props = $props();
  const text = t.activity;
  const change = $derived(event.change && { ...event.change, ...(event.by && { by: event.by }) });
  const request = $derived(event.request ? { href: `/Web/${organizationId}/SigningRequests/${event.request.signingRequestId}`, text: event.request.fileName ?? text.hash } : text.otherFiles);
  const accounts = $derived(event.detail === 'unknown-account' || event.action === 'sign-in.blocked' ? text.unknownAccounts : text.otherAccounts);
  const facts = $derived(
    [
      event.request?.project && `${event.request.project} / ${event.request.signingPolicy ?? ''}`,
      event.detail?.split(',').map((word) => text.details[word] ?? word).join(' + '),
      event.key?.type,
      event.key?.subject,
      event.lastAt && text.times(event.count, atTime(event.lastAt)),
    ].filter((fact) => fact),
  );
</script>

<li class="activity-entry">
  <time datetime={event.at}>{time}</time>
  <div>
    {#if change}
      <p><Told {change} {gone} /></p>
      <Fields {change} />
      {#if change.signedBy?.length}<p><span class="state good"><Icon name="sign" /> <Say text={t.people.changes.signedBy} names={change.signedBy.join(', ')} /></span></p>{/if}
    {:else}
      <p>
        <Say
          text={text.actions[event.action] ?? text.otherAction}
          who={event.by ? { user: event.by, bold: true } : { strong: t.people.changes.nobody }}
          user={event.user ? { user: event.user, bold: true } : accounts}
          key={{ strong: event.key?.label ?? '' }}
          action={event.action}
          {request}
        />
        {#if text.badges[event.action]}<span class="state badge bad"><Icon name="warn" /> {text.badges[event.action]}</span>{/if}
      </p>
      {#if facts.length > 0}<p class="small soft">{#each facts as fact, i (i)}{i > 0 ? ' · ' : ''}<bdi>{visible(fact)}</bdi>{/each}</p>{/if}
    {/if}
  </div>
  <p class="small soft">
    {#if event.leaf !== undefined}{t.people.changes.log(count(event.leaf))}<br />{/if}
    {#if event.with === 'session'}{t.people.changes.browser}{:else if event.with}<Say text={t.people.changes.token} name={event.with} />{/if}{#if event.from}{event.with ? ', ' : ''}<bdi>{visible(event.from)}</bdi>{/if}
  </p>
</li>
