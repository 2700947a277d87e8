<!-- Asks for the name and slug of a new entity. The slug follows the name until the user edits it.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { slugOf } from '../../lib/slug.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';

  interface Props {
    name: string;
    slug: string;
    wrong: Record<string, string>;
    /** An example name. */
    like?: string;
  }
  let { name = $bindable(), slug = $bindable(), wrong, like = '' }: Props = $props();
</script>

<div class="pair">
  <Field label={t.setup.name} placeholder={like} required maxlength={200} autocomplete="off" wrong={wrong['name']} bind:value={() => name, (typed) => ((slug = slug === slugOf(name) ? slugOf(typed) : slug), (name = typed))} />
  <Field label={t.setup.slug} hint={t.setup.slugHint} required pattern="[a-z0-9._\-]+" maxlength={100} autocapitalize="none" autocomplete="off" spellcheck="false" wrong={wrong['slug']} bind:value={slug} />
</div>
