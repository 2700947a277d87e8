<!-- Describes one change in a sentence: who did what, with a link to the entity.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { Schemas } from '../../lib/client.ts';
  import { t } from '../../texts/index.ts';
  import Say from '../Say.svelte';

  /** 'gone' omits the link, because the entity has no page anymore or the user should stay on this one. */
  let { change, gone = false }: { change: Schemas['Changes'][number]; gone?: boolean } = $props();

  const pages: Record<string, (c: typeof change) => string> = {
    Organization: () => '/organization',
    Users: (c) => `/people#${c.slug}`,
    Groups: (c) => `/people#${c.slug}`,
    Certificates: (c) => `/certificates/${c.slug}`,
    Projects: (c) => `/projects/${c.slug}`,
    ArtifactConfigurations: (c) => (c.project ? `/projects/${c.project}/configurations/${c.slug}` : ''),
    SigningPolicies: (c) => (c.project ? `/projects/${c.project}/policies/${c.slug}` : ''),
    Webhooks: (c) => `/organization#${c.slug}`,
  };
  const after = (name: string) => change.fields.find((f) => f.field === name);
  const sentence = $derived.by(() => {
    const says = t.people.changes;
    const frozen = after('frozen');
    if (change.kind === 'Freezes' && frozen) return frozen.after ? says.made['Freezes'] : says.thawed;
    if (change.kind === 'Tokens' && after('revoked')?.after) return says.ended;
    if (change.kind === 'Users' && change.change === 'changed' && change.fields.length === 1 && after('disabled')) return after('disabled')?.after ? says.disabled : says.enabled;
    return says[change.change][change.kind] ?? says.other[change.change];
  });
  const to = $derived(gone || change.change === 'removed' ? '' : (pages[change.kind]?.(change) ?? ''));
</script>

<Say
  text={sentence ?? ''}
  who={change.by ? { user: change.by, bold: true } : { strong: t.people.changes.nobody }}
  what={to ? { href: to, text: change.slug } : { strong: change.slug }}
  project={change.project ?? ''}
/>
