<!-- Asks for the e-mail's code if the policy requires it. The code, not a button, determines approval or denial.
     SPDX-License-Identifier: Apache-2.0 -->
<script lang="ts">
  import { Refusal, api, got, words } from '../lib/client.ts';
  import { readCode } from '../lib/code.js';
  import type { Code, Intent } from '../lib/decide.ts';
  import { t } from '../texts/index.ts';
  import Field from './Field.svelte';
  import Icon from './Icon.svelte';

  /** 'token' comes from the approval e-mail's link. If it is '', the user arrived another way and must paste that link. */
  let { token, off, onread }: { token: string; off: boolean; onread: (intent: Intent, code: Code) => void } = $props();
  let typed = $state('');
  let link = $state('');
  let linkWrong = $state('');
  let wrong = $state('');
  let left = $state(-1);
  let busy = $state(false);

  /** Asks the gateway whether the code approves or denies, without submitting the decision. */
  async function read(event: SubmitEvent) {
    event.preventDefault();
    const code = readCode(typed);
    left = -1;
    wrong = code === '' ? t.request.codeBad : '';
    const secret = token || (/(?:^|#|%23)([\w-]{43})(?![\w-])/.exec(link.trim())?.[1] ?? '');
    linkWrong = secret === '' ? t.projects.code.linkBad : '';
    if (busy || off || code === '' || secret === '') return;
    busy = true;
    try {
      const answer = await got(api.POST('/Api/v1/Decisions', { body: { token: secret, code, dryRun: true } }));
      if ('codeMeaning' in answer) onread(answer.codeMeaning === 'deny' ? 'Deny' : 'Approve', { token: secret, code });
    } catch (cause) {
      if (cause instanceof Refusal && cause.code === 'decision.wrong_code') left = cause.triesLeft;
      else wrong = words(cause);
    }
    busy = false;
  }
</script>

<div class="head">
  <h3><Icon name="mail" /> {t.request.codeTitle}</h3>
  <p class="small">{t.request.codeText}</p>
</div>
{#if left >= 0}
  <div class="notice bad" role="alert">
    <h3>{t.request.codeWrongTitle}</h3>
    <p class="small">{t.request.codeWrong(left)}</p>
  </div>
{/if}
{#if wrong}<p class="problem small" role="alert">{wrong}</p>{/if}
<!-- Only the short form stays at the bottom edge of a phone's screen. -->
<form class={token === '' ? 'parts' : 'decide by-code'} onsubmit={read} novalidate>
  {#if token === ''}<Field label={t.projects.code.link} hint={t.projects.code.linkHint} wrong={linkWrong} autocomplete="off" autocapitalize="none" spellcheck="false" bind:value={link} />{/if}
  <div class="field">
    <label for="code">{t.request.code}</label>
    <input class="mono" id="code" autocomplete="one-time-code" autocapitalize="characters" spellcheck="false" aria-invalid={wrong !== '' || left >= 0} bind:value={typed} />
  </div>
  <button class="primary" aria-disabled={busy || off}>{t.request.goOn}</button>
</form>
