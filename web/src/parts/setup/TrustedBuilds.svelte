<!-- Edits the trusted build rules of a signing policy, with one group of fields for each rule.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { manual } from '../../lib/manual.ts';
  import { GITHUB_ISSUER, VALUE_PATTERN, formatRule, parseRule, type BuildRule } from '../../lib/setup/build-rules.js';
  import { nameOf, type Names } from '../../lib/setup/names.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import Icon from '../Icon.svelte';

  interface Props {
    /** The rules as the API has them. */
    rules: string[];
    submitters: string[];
    names: Names;
    wrong: string | undefined;
  }
  let { rules = $bindable(), submitters, names, wrong }: Props = $props();
  const id = $props.id();
  const words = t.projects.builds;

  interface Row {
    fields: BuildRule;
    refKind: 'branch' | 'tag';
  }
  const toRow = (text: string): Row => ({ fields: parseRule(text), refKind: parseRule(text).tag === '' ? 'branch' : 'tag' });
  const toText = () => rows.map((row) => formatRule(row.fields));
  // The rows keep incomplete input. They are replaced only when the rules change elsewhere, for example by "Discard changes".
  let rows = $state<Row[]>([]);
  $effect.pre(() => {
    const current = rules.join('\n');
    untrack(() => {
      if (current !== toText().join('\n')) rows = rules.map(toRow);
    });
  });

  function update(row: Row, change: Partial<BuildRule>) {
    Object.assign(row.fields, change);
    rules = toText();
  }
  function setRefKind(row: Row, kind: Row['refKind']) {
    const ref = row.fields[row.refKind];
    row.refKind = kind;
    update(row, { branch: '', tag: '', [kind]: ref });
  }

  const ciUsers = $derived(names.all.filter((n) => n.kind === 'server' && !n.gone).map((n) => n.slug));
  const submits = (slug: string) => submitters.some((s) => s === slug || names.all.find((n) => n.slug === s)?.members?.includes(slug));
  function add() {
    rules = [...toText(), formatRule({ ...parseRule(''), user: ciUsers.find(submits) ?? '', issuer: GITHUB_ISSUER, branch: 'main' })];
  }
  let addButton = $state<HTMLElement>();
  function remove(index: number) {
    rules = toText().filter((_, i) => i !== index);
    addButton?.focus();
  }
</script>

{#snippet text(row: Row, name: keyof BuildRule, label: string, placeholder: string, hint = '')}
  <Field {label} {placeholder} {hint} pattern={VALUE_PATTERN} title={words.noQuotes} autocapitalize="none" autocomplete="off" spellcheck="false" bind:value={() => row.fields[name], (value) => update(row, { [name]: value })} />
{/snippet}

<p class="small soft">{words.text} <a href={manual('how-to/ci/trusted-builds')}>{words.manual}</a></p>
{#each rows as row, i (i)}
  {@const { user, issuer } = row.fields}
  <fieldset class="build-rule">
    <legend>{words.rule(i + 1)}</legend>
    <div class="field-grid">
      <div class="field">
        <label for="{id}-{i}-provider">{words.provider}</label>
        <select id="{id}-{i}-provider" value={Object.hasOwn(words.providers, issuer) ? issuer : ''} onchange={(e) => update(row, { issuer: e.currentTarget.value })}>
          {#each Object.entries(words.providers) as [url, name] (url)}<option value={url}>{name}</option>{/each}
          <option value="">{words.otherProvider}</option>
        </select>
      </div>
      {@render text(row, 'issuer', words.issuer, 'https://gitlab.example.com')}
      {@render text(row, 'repository', words.repository, 'acme/hello')}
      <div class="field">
        <label for="{id}-{i}-user">{words.user}</label>
        <select id="{id}-{i}-user" aria-describedby="{id}-{i}-user-hint" value={user} onchange={(e) => update(row, { user: e.currentTarget.value })}>
          <option value="">{words.chooseUser}</option>
          {#each new Set([...ciUsers, user].filter(Boolean)) as slug (slug)}<option value={slug}>{visible(nameOf(names, slug))}</option>{/each}
        </select>
        <p class="hint" id="{id}-{i}-user-hint">{user === '' ? (ciUsers.length === 0 ? words.noUsers : '') : submits(user) ? '' : words.notSubmitter}</p>
      </div>
      <div class="field">
        <label for="{id}-{i}-kind">{words.refKind}</label>
        <select id="{id}-{i}-kind" value={row.refKind} onchange={(e) => setRefKind(row, e.currentTarget.value as Row['refKind'])}>
          {#each Object.entries(words.refKinds) as [kind, name] (kind)}<option value={kind}>{name}</option>{/each}
        </select>
      </div>
      {@render text(row, row.refKind, words.ref[row.refKind], row.refKind === 'tag' ? 'v*' : 'main', words.refHint)}
    </div>
    <details class="more" open={untrack(() => (['repository-id', 'environment', 'workflow', 'event', 'protected'] as const).some((name) => row.fields[name] !== ''))}>
      <summary><Icon name="chevron" /> {words.more}</summary>
      <div class="field-grid">
        {@render text(row, 'environment', words.environment, 'release')}
        {@render text(row, 'workflow', words.workflow, '.github/workflows/release.yml')}
        {@render text(row, 'event', words.event, 'push,schedule', words.eventHint)}
        {@render text(row, 'repository-id', words.repositoryId, '')}
        <label class="field inline"><input type="checkbox" checked={row.fields.protected !== ''} onchange={(e) => update(row, { protected: e.currentTarget.checked ? 'true' : '' })} /> {words.protected}</label>
      </div>
    </details>
    <div class="actions"><button class="quiet" type="button" onclick={() => remove(i)}>{words.remove(i + 1)}</button></div>
  </fieldset>
{/each}
{#if wrong}<p class="problem small">{visible(wrong)}</p>{/if}
<div class="actions"><button type="button" bind:this={addButton} onclick={add}><Icon name="plus" /> {words.add}</button></div>
