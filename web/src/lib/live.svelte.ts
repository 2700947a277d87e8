// What happens meanwhile: the gateway's events, for the page that somebody looks at. A browser has six connections to a server, so a tab in
// the background keeps none.
// SPDX-License-Identifier: Apache-2.0
import { onDestroy } from 'svelte';
import type { components } from './described.d.ts';

export interface News {
  signingRequestId: string;
  status: components['schemas']['PublicStatus'];
}
type Listener = (news: News | null) => void;

const RETRY_MS = 5_000;
const GRACE_MS = 3_000;
const INVITED_MS = 1_000;
let listeners: Listener[] = [];
let organization = '';
let stream: EventSource | null = null;
let last = '';
let retry = 0;
let grace = 0;
let lostAt = $state.raw<Date | null>(null);

export const connection = {
  /** Since when nothing can be heard; null: all is well. */
  get lostAt(): Date | null {
    return lostAt;
  },
};

const tell = (news: News | null) => listeners.forEach((listener) => listener(news));

function heard(event: MessageEvent<string>): void {
  last = event.lastEventId;
  const news = event.type === 'request' ? (JSON.parse(event.data) as News) : null;
  tell(news);
  // Approvers are invited a moment later, and no event says so.
  if (news?.status === 'WaitingForApproval') window.setTimeout(() => tell(news), INVITED_MS);
}

function found(): void {
  clearTimeout(grace);
  grace = 0;
  if (lostAt !== null) tell(null);
  lostAt = null;
}

/** A gateway that is started anew is back in a moment: nobody need hear of it. */
function lost(): void {
  grace ||= window.setTimeout(() => (lostAt ??= new Date()), GRACE_MS);
  if (stream?.readyState !== EventSource.CLOSED) return; // the browser tries again by itself
  clearTimeout(retry);
  retry = window.setTimeout(open, RETRY_MS);
}

function close(): void {
  stream?.close();
  stream = null;
  clearTimeout(retry);
  clearTimeout(grace);
  grace = 0;
}

function open(): void {
  close();
  if (organization === '' || document.visibilityState !== 'visible') return;
  stream = new EventSource(`/Api/v1/${organization}/Events${last && `?lastEventId=${last}`}`);
  stream.onopen = found;
  stream.onerror = lost;
  stream.addEventListener('request', heard);
  stream.addEventListener('missed', heard);
}

/** Of this organisation; '' ends it. */
export function listen(organizationId: string): void {
  if (organizationId === organization) return;
  organization = organizationId;
  last = '';
  open();
}

document.addEventListener('visibilitychange', () => {
  if (document.visibilityState === 'visible' && last === '') tell(null);
  open();
});
addEventListener('offline', () => (lostAt ??= new Date()));
addEventListener('online', open);

const MOMENT_MS = 150;
const REST_MS = 2_000;
/** For as long as the component is there: what happened in a moment at once, and later what happened in two seconds, however busy the place
 * is; null: look again, whatever it was. */
export function onNews(look: (news: News[] | null) => void): void {
  let waits = 0;
  let looked = 0;
  let all: News[] | null = [];
  const listener: Listener = (news) => {
    all = news === null || all === null ? null : [...all, news];
    waits ||= window.setTimeout(() => {
      const heardOf = all;
      waits = 0;
      looked = Date.now();
      all = [];
      look(heardOf);
    }, Math.max(MOMENT_MS, looked + REST_MS - Date.now()));
  };
  listeners = [...listeners, listener];
  onDestroy(() => {
    listeners = listeners.filter((other) => other !== listener);
    clearTimeout(waits);
  });
}
