<!-- Leads an administrator through the set-up of an organization. It renders nothing once all steps are complete.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { tick } from 'svelte';
  import type { Me, Schemas } from '../../lib/client.ts';
  import { manual } from '../../lib/manual.ts';
  import { changesPeople, changesPolicies, changesProjects } from '../../lib/may.ts';
  import { maySubmit } from '../../lib/submitter.svelte.ts';
  import { t } from '../../texts/index.ts';
  import Icon from '../Icon.svelte';

  type Setup = NonNullable<Schemas['Dashboard']['setup']>;
  let { me, setup }: { me: Me; setup: Setup } = $props();
  const texts = t.dashboard.checklist;

  const steps: { key: keyof Setup; href: string; page: string; allowed: (me: Me) => boolean }[] = [
    { key: 'certificate', href: '/certificates', page: 'how-to/admin/certificates', allowed: changesPolicies },
    { key: 'users', href: '/people', page: 'how-to/admin/organization', allowed: changesPeople },
    { key: 'project', href: '/projects', page: 'explanation/concepts', allowed: changesProjects },
    { key: 'signingPolicy', href: '/projects', page: 'how-to/admin/approvers', allowed: changesPolicies },
    { key: 'ci', href: '/projects', page: 'how-to/ci/ci-integration', allowed: changesPolicies },
    { key: 'signature', href: '/new', page: 'tutorial/getting-started', allowed: maySubmit },
  ];
  const done = $derived(steps.filter((step) => setup[step.key]).length);
  const next = $derived(steps.find((step) => !setup[step.key] && step.allowed(me)));
  const isAdministrator = $derived(changesPolicies(me) || changesPeople(me) || changesProjects(me));

  const storageKey = $derived(`countersign-checklist-${me.userId}`);
  let dismissed = $derived(wasDismissed(storageKey));
  let toggle = $state<HTMLButtonElement>();

  function wasDismissed(key: string): boolean {
    try {
      return localStorage.getItem(key) !== null;
    } catch {
      return false;
    }
  }
  async function setDismissed(value: boolean) {
    dismissed = value;
    try {
      if (value) localStorage.setItem(storageKey, 'dismissed');
      else localStorage.removeItem(storageKey);
    } catch {
      // Without storage, the choice lasts until the user leaves the page.
    }
    await tick();
    toggle?.focus();
  }
</script>

{#if isAdministrator && done < steps.length}
  {#if dismissed}
    <p class="small"><button class="quiet" bind:this={toggle} onclick={() => setDismissed(false)}>{texts.restore}</button></p>
  {:else}
    <section class="card checklist" aria-labelledby="checklist">
      <div class="split">
        <h2 id="checklist">{texts.title}</h2>
        <button class="quiet small" bind:this={toggle} onclick={() => setDismissed(true)}>{texts.dismiss}</button>
      </div>
      <label class="head small soft">{texts.progress(done, steps.length)} <progress max={steps.length} value={done}></progress></label>
      <ol>
        {#each steps as step, i (step.key)}
          {@const text = texts.steps[step.key]}
          <li>
            <div class="head">
              <div class="step-title">
                <h3>{i + 1}. {text.title}</h3>
                {#if setup[step.key]}<span class="state badge good"><Icon name="checked" /> {texts.done}</span>{:else}<span class="state badge none"><Icon name="next" /> {texts.open}</span>{/if}
              </div>
              {#if !setup[step.key]}<p class="small soft">{text.text} <a href={manual(step.page)}>{texts.manual}<span class="visually-hidden">: {text.title}</span></a></p>{/if}
            </div>
            {#if !setup[step.key]}
              {#if step.allowed(me)}<a class={['button', step === next && 'primary']} href={step.href}>{text.action}</a>{:else}<p class="small soft">{step.key === 'signature' ? texts.needsSubmitter : texts.needsRole(text.role)}</p>{/if}
            {/if}
          </li>
        {/each}
      </ol>
    </section>
  {/if}
{/if}
