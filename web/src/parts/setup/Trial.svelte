<!-- Shows how recent requests would have fared under a changed signing policy. It renders nothing if the gateway cannot evaluate
     that.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { api, got, type Me, type Schemas } from '../../lib/client.ts';
  import type { PolicyForm } from '../../lib/setup/policy.ts';
  import { visible } from '../../lib/text.js';
  import { t } from '../../texts/index.ts';

  let { me, policyId, said }: { me: Me; policyId: string; said: Partial<PolicyForm> } = $props();
  let outcome = $state.raw<Schemas['Trial'] | null>(null);
  const REST_MS = 600;
  const MOST = 5;

  const change = $derived(JSON.stringify(said));
  $effect(() => {
    const asked = change;
    outcome = null;
    if (asked === '{}') return undefined;
    const params = { path: { organizationId: me.organizationId, entityId: policyId } };
    const timer = setTimeout(() => {
      void got(api.POST('/Api/v1/{organizationId}/SigningPolicies/{entityId}/Trial', { params, body: JSON.parse(asked) as Partial<PolicyForm> })).then(
        (answer) => asked === change && (outcome = answer),
        () => {}, // errors in the change are reported when it is saved
      );
    }, REST_MS);
    return () => clearTimeout(timer);
  });
</script>

{#if outcome && outcome.requests > 0}
  <div class="head" role="status">
    <h3>{t.setup.trial.title(outcome.otherwise.length, outcome.requests)}</h3>
    {#if outcome.otherwise.length > 0}
      <ul class="rows small">
        {#each outcome.otherwise.slice(0, MOST) as r (r.signingRequestId)}
          <li><a href="/Web/{me.organizationId}/SigningRequests/{r.signingRequestId}"><bdi>{visible(r.fileName ?? r.signingRequestId)}</bdi></a> <span class="soft">{t.setup.trial.instead(t.setup.trial.was[r.was], t.setup.trial.wouldBe[r.wouldBe])}</span></li>
        {/each}
      </ul>
    {/if}
  </div>
{/if}
