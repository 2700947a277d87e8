<!-- Shows the files of an archive that are handled alike: their number, their location, and the new, changed or unusual ones by
     name. The others are loaded on demand.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { words, type Contents, type Item as OneItem } from '../lib/client.ts';
  import { count } from '../lib/format.ts';
  import { named, type Found, type Group, type Inside, type Wish } from '../lib/inside.ts';
  import { useOutcome } from '../lib/signing-outcome.ts';
  import { brief } from '../lib/text.js';
  import { t } from '../texts/index.ts';
  import FileRow from './FileRow.svelte';
  import Icon from './Icon.svelte';
  import Say from './Say.svelte';

  interface Props {
    contents: Contents;
    inside: Inside;
    group: Group;
    /** The name of the previous release, or '' if there is none. */
    release: string;
    done: boolean;
    more: (wish: Wish) => Promise<Found>;
  }
  let { contents, inside, group, release, done, more }: Props = $props();
  const id = $props.id();
  const icons = { signed: 'sign', verified: 'checked', added: 'plus', repacked: 'package', updated: 'package', kept: 'stop' } as const;
  const outcome = useOutcome();
  const title = $derived.by(() => {
    if (outcome() !== 'unsigned' || group.group === 'verified' || group.group === 'kept') return t.inside.groups[group.group](group.files, done);
    return group.group === 'signed' ? t.projects.request.selected(group.files) : t.projects.request.notProcessed(group.files);
  });

  // The fetched list replaces the initial one, because it starts with the same files.
  let fetched = $state.raw<OneItem[]>([]);
  let pages = 0;
  let busy = $state(false);
  let trouble = $state('');
  const items = $derived(fetched.length > 0 ? fetched : named(group, contents.items));
  const left = $derived(group.files - items.length);

  async function fetchMore() {
    if (busy) return;
    busy = true;
    trouble = '';
    try {
      fetched = [...fetched, ...(await more({ group: group.group, page: pages + 1 })).items];
      pages += 1;
    } catch (cause) {
      trouble = words(cause);
    }
    busy = false;
  }

  const others = (counts: { files: number }[]) => group.files - counts.reduce((n, c) => n + c.files, 0);
  /** The most informative summary of the files: their location, their signer or their type. */
  const where = $derived.by(() => {
    const [counts, text, none] =
      group.group === 'verified' ? [group.signers ?? [], t.inside.by, ''] : group.group === 'kept' ? [group.kinds, t.inside.ofKind, t.inside.ofNoKind] : [group.folders, t.inside.inFolder, t.inside.inNone];
    if (counts.length === 1 && counts[0]?.name === '') return [];
    const said = counts.map(({ name, files }) => ({ text: name === '' ? none : text, name, n: count(files) }));
    return others(counts) > 0 ? [...said, { text: t.inside.elsewhere, name: '', n: count(others(counts)) }] : said;
  });
</script>

<section aria-labelledby="{id}-title">
  <h3 id="{id}-title"><Icon name={icons[group.group]} /> {title}</h3>
  {#if where.length > 0}
    <p class="small soft">{#each where as { text, name, n }, i (i)}{i > 0 ? ', ' : ''}<Say {text} name={brief(name)} {n} />{/each}</p>
  {/if}
  {#if items.length > 0}
    <ul>
      {#each items as item, i (i)}
        <FileRow {item} {inside} {release} />
      {/each}
    </ul>
  {/if}
  {#if left > 0}
    <p><button class="quiet" type="button" aria-disabled={busy} onclick={fetchMore}>{t.inside.more(left, items.length > 0)}</button>{#if release && group.same}&nbsp;<span class="small soft"><Say text={t.inside.same(group.same)} {release} /></span>{/if}</p>
  {/if}
  {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
</section>
