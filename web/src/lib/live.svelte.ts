// Delivers the gateway's events to the visible page. A browser allows six connections per server, so background tabs close theirs.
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
  /** When the connection was lost, or null while it works. */
  get lostAt(): Date | null {
    return lostAt;
  },
};

const tell = (news: News | null) => listeners.forEach((listener) => listener(news));

function heard(event: MessageEvent<string>): void {
  last = event.lastEventId;
  const news = event.type === 'request' ? (JSON.parse(event.data) as News) : null;
  tell(news);
  // Approvers are invited a moment later, and no event reports that.
  if (news?.status === 'WaitingForApproval') window.setTimeout(() => tell(news), INVITED_MS);
}

function found(): void {
  clearTimeout(grace);
  grace = 0;
  if (lostAt !== null) tell(null);
  lostAt = null;
}

/** Reports a lost connection only after a grace period, because a restarted gateway is back quickly. */
function lost(): void {
  grace ||= window.setTimeout(() => (lostAt ??= new Date()), GRACE_MS);
  if (stream?.readyState !== EventSource.CLOSED) return; // the browser reconnects by itself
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

/** Subscribes to the organization's events; '' unsubscribes. */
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
/** Calls 'look' with batches of events while the component is mounted. The first batch comes almost at once, later ones at most
 * every two seconds. null means that events may have been missed, so the caller must reload. */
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
