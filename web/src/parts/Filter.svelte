<!-- Renders one filter of a list. The selection is kept in the URL.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { visible } from '../lib/text.js';

  interface Props {
    name: string;
    label: string;
    /** The label while nothing is selected. */
    any: string;
    options: { value: string; text: string }[];
    query: URLSearchParams;
    choose: (name: string, value: string) => void;
  }
  let { name, label, any, options, query, choose }: Props = $props();
</script>

<div class="field">
  <label for="filter-{name}">{label}</label>
  <select id="filter-{name}" value={query.get(name) ?? ''} onchange={(e) => choose(name, e.currentTarget.value)}>
    <option value="">{any}</option>
    {#each options as o (o.value)}<option value={o.value}>{visible(o.text)}</option>{/each}
  </select>
</div>
