<!-- Renders one end of a date range.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  let { label, value, onchoose }: { label: string; value: string; onchoose: (day: string) => void } = $props();
  const id = $props.id();

  /** The browser reports a change after each digit of the year, so incomplete years are ignored. */
  function change(day: string) {
    if (day === '' || /^[2-8]\d{3}-/.test(day)) onchoose(day);
  }
</script>

<div class="field">
  <label for={id}>{label}</label>
  <input {id} type="date" min="2000-01-01" max="8999-12-31" {value} onchange={(e) => change(e.currentTarget.value)} />
</div>
