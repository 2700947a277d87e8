<!-- Shows whether a user has two-factor authentication.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  let { on }: { on: boolean } = $props();
</script>

<span class={['state badge', on ? 'good' : 'none']}><Icon name={on ? 'lock' : 'cross'} /> {on ? t.activity.users.on : t.activity.users.off}</span>
