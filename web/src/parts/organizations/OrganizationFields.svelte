<!-- Shows the fields of a new organization and its first administrator. Slugs follow the names until the user edits them.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts" module>
  /** Returns the values of an empty form. */
  export const emptyOrganization = () => ({ organizationName: '', organizationSlug: '', name: '', slug: '', email: '' });
</script>

<script lang="ts">
  import type { Snippet } from 'svelte';
  import { slugOf } from '../../lib/slug.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';
  import { proposeSlug } from '../people/directory.ts';

  interface Props {
    values: ReturnType<typeof emptyOrganization>;
    wrong: Record<string, string>;
    /** True if the user is the first administrator. */
    own?: boolean;
    /** True if a link has determined the e-mail address. */
    fixedEmail?: boolean;
    children?: Snippet;
  }
  let { values = $bindable(), wrong, own = false, fixedEmail = false, children }: Props = $props();
  const text = t.organizations.form;
  const slugInput = { required: true, maxlength: 100, autocapitalize: 'none', autocomplete: 'off', spellcheck: false } as const;
  const edited = { organization: false, user: false };

  function proposeOrganizationSlug(event: Event & { currentTarget: HTMLInputElement }) {
    if (!edited.organization) values.organizationSlug = slugOf(event.currentTarget.value);
  }
  function proposeUserSlug(event: Event & { currentTarget: HTMLInputElement }) {
    if (!edited.user) values.slug = proposeSlug(event.currentTarget.value, []);
  }
</script>

<fieldset class="form-section">
  <legend>{text.organization}</legend>
  <div class="pair wide">
    <Field label={text.organizationName} required maxlength={200} autocomplete="off" wrong={wrong['organizationName']} bind:value={values.organizationName} oninput={proposeOrganizationSlug} />
    <Field label={text.organizationSlug} hint={text.slugHint} {...slugInput} wrong={wrong['organizationSlug']} bind:value={values.organizationSlug} oninput={() => (edited.organization = true)} />
  </div>
</fieldset>
<fieldset class="form-section">
  <legend>{own ? text.account : text.administrator}</legend>
  <div class="pair wide">
    <Field label={own ? text.yourName : text.name} required maxlength={200} autocomplete={own ? 'name' : 'off'} wrong={wrong['name']} bind:value={values.name} oninput={proposeUserSlug} />
    <Field label={text.slug} hint={text.slugHint} {...slugInput} wrong={wrong['slug']} bind:value={values.slug} oninput={() => (edited.user = true)} />
  </div>
  <Field label={text.email} type="email" required readonly={fixedEmail} autocomplete={own ? 'username' : 'off'} wrong={wrong['email']} bind:value={values.email} />
  {@render children?.()}
</fieldset>
