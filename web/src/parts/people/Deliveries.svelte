<!-- Lists a webhook's recent deliveries and their responses.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { Refusal, api, got, words, type Me, type Schemas } from '../../lib/client.ts';
  import { atTime, when } from '../../lib/format.ts';
  import type { IconName } from '../../lib/icons.ts';
  import { visible } from '../../lib/text.js';
  import { fill, t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  type Delivery = Schemas['DeliveryList']['deliveries'][number];
  const POLL_MS = 2000;
  /** 'onload' is called each time the deliveries have been loaded. */
  let { me, webhookId, onload }: { me: Me; webhookId: string; onload: () => void } = $props();
  const id = $props.id();
  const params = $derived({ params: { path: { organizationId: me.organizationId, entityId: webhookId } } });
  let deliveries = $state.raw<Delivery[] | null>(null);
  /** True if the gateway does not report deliveries; this section is then hidden. */
  let missing = $state(false);
  let trouble = $state('');
  let sent = $state('');

  async function load() {
    trouble = '';
    try {
      deliveries = (await got(api.GET('/Api/v1/{organizationId}/Webhooks/{entityId}/Deliveries', params))).deliveries;
      onload();
    } catch (cause) {
      missing = cause instanceof Refusal && cause.status === 404;
      trouble = words(cause);
    }
  }
  $effect(() => void load());
  // The page keeps loading until each delivery has had its first attempt.
  $effect(() => {
    if (!deliveries?.some((one) => one.state === 'waiting' && one.attempts === 0)) return;
    const timer = setTimeout(load, POLL_MS);
    return () => clearTimeout(timer);
  });

  async function again(one: Delivery) {
    sent = '';
    try {
      await got(api.POST('/Api/v1/{organizationId}/Webhooks/{entityId}/Deliveries', { ...params, body: { deliveryId: one.deliveryId } }));
      await load();
      sent = t.people.webhooks.againSent;
    } catch (cause) {
      trouble = words(cause);
    }
  }
  const looks: Record<Delivery['state'], [IconName, string]> = { waiting: ['clock', 'none'], delivered: ['checked', 'good'], failed: ['denied', 'bad'] };
  const status = (one: Delivery) => (one.status === 'Test' ? t.organizations.webhooks.testName : (t.people.webhooks.statusNames[one.status] ?? one.status));
  const about = (one: Delivery) =>
    [one.answer === undefined ? '' : t.people.webhooks.answer(one.answer), one.attempts > 0 ? t.people.webhooks.attempts(one.attempts) : '', one.nextAt ? fill(t.people.webhooks.next, { time: atTime(one.nextAt) }) : ''].filter(Boolean).join(', ');
</script>

{#if !missing}
  <section aria-labelledby="{id}-title" class="head opened">
    <h3 id="{id}-title">{t.people.webhooks.deliveries}</h3>
    {#if trouble}<p class="problem" role="alert">{trouble}</p>{/if}
    {#if sent}<p class="small" role="status">{sent}</p>{/if}
    {#if deliveries}
      <ul class="rows">
        {#each deliveries as one (one.deliveryId)}
          {@const [icon, tone] = looks[one.state]}
          <li>
            <div class="split">
              <span class={['state', tone]}><Icon name={icon} /> {t.people.webhooks.states[one.state]}</span>
              {#if one.state !== 'waiting' && one.status !== 'Test'}<button type="button" class="quiet" onclick={() => again(one)}>{t.people.webhooks.again}<span class="visually-hidden">{t.people.webhooks.againWhat(status(one), when(one.at))}</span></button>{/if}
            </div>
            <p class="small">{#if one.status === 'Test'}{status(one)}{:else}<a href="/web/{me.organizationId}/signingrequests/{one.signingRequestId}">{status(one)}</a>{/if}, {when(one.at)}{about(one) ? `. ${about(one)}` : ''}</p>
            {#if one.detail}<p class="small soft"><bdi>{visible(one.detail)}</bdi></p>{/if}
          </li>
        {:else}<li class="small soft">{t.people.webhooks.noDeliveries}</li>{/each}
      </ul>
    {/if}
  </section>
{/if}
