<!-- Asks for a certificate's subject, one attribute in each field.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import type { SubjectFields } from '../../lib/certificates/subject-fields.ts';
  import { t } from '../../texts/index.ts';
  import Field from '../Field.svelte';

  let { fields = $bindable(), wrong }: { fields: SubjectFields; wrong: string | undefined } = $props();
  const text = t.certificates.subjectFields;
</script>

<fieldset class="parts certificate-group">
  <legend>{t.certificates.subject}</legend>
  <Field label={text.CN} hint={text.commonNameHint} required maxlength={64} autocomplete="off" bind:value={fields.CN} />
  <div class="pair">
    <Field label={text.O} maxlength={64} autocomplete="off" bind:value={fields.O} />
    <Field label={text.OU} maxlength={64} autocomplete="off" bind:value={fields.OU} />
  </div>
  <div class="pair">
    <Field label={text.L} maxlength={128} autocomplete="off" bind:value={fields.L} />
    <Field label={text.ST} maxlength={128} autocomplete="off" bind:value={fields.ST} />
    <Field label={text.C} hint={text.countryHint} pattern="[A-Za-z][A-Za-z]" maxlength={2} autocomplete="off" bind:value={fields.C} />
  </div>
  {#if wrong}<p class="problem small" role="alert">{wrong}</p>{/if}
</fieldset>
