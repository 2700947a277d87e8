// Loads activity entries, and converts the filters of a page into a query.
// SPDX-License-Identifier: Apache-2.0
import { api, got, type Schemas } from './client.ts';
import { chosen } from './zone.svelte.ts';

export type AuditEvent = Schemas['AuditEvent'];

/** The query parameters of GET AuditEvents that select entries. */
export interface Selection {
  entity?: string;
  type?: string;
  kind?: string;
  user?: string;
  from?: string;
  to?: string;
}

interface PageOptions {
  cursor?: string;
  limit: number;
  /** Whether to add each entry's number in the audit log, which is slower. */
  log?: boolean;
}

/** A page can be empty even though more entries follow. This is how many such pages are skipped. */
const EMPTY_PAGES = 20;

/** Loads the next page that has entries. It is empty at the end of the list, or after EMPTY_PAGES empty pages. */
export async function loadPage(organizationId: string, selection: Selection, { cursor, limit, log }: PageOptions): Promise<Schemas['AuditEvents']> {
  for (let skipped = 0, after = cursor; ; skipped++) {
    const query = { ...selection, limit, ...(after && { cursor: after }), ...(log && { log: 'true' as const }) };
    const page: Schemas['AuditEvents'] = await got(api.GET('/Api/v1/{organizationId}/AuditEvents', { params: { path: { organizationId }, query } }));
    if (page.events.length > 0 || !page.next || skipped === EMPTY_PAGES) return page;
    after = page.next;
  }
}

const DAY_MS = 86_400_000;

/** Returns how far the user's time zone is ahead of UTC at this moment, in milliseconds. */
function offsetAt(ms: number): number {
  const name = new Intl.DateTimeFormat('en', { timeZoneName: 'longOffset', ...(chosen.zone && { timeZone: chosen.zone }) }).formatToParts(ms).find((p) => p.type === 'timeZoneName')?.value;
  const [, sign, hours = '0', minutes = '0'] = /([+-])(\d+):(\d+)/.exec(name ?? '') ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/** Converts midnight UTC of a day to midnight of that day in the user's time zone. */
const localMidnight = (utc: number): number => utc - offsetAt(utc - offsetAt(utc));

/** Returns the query for two dates such as "2026-12-31", in the user's time zone. Both days are included. An empty or invalid date is left out. */
export function dateRange(from: string, to: string): Pick<Selection, 'from' | 'to'> {
  const [first, last] = [from, to].map((day) => (/^[2-8]\d{3}-\d\d-\d\d$/.test(day) ? Date.parse(day) : NaN)) as [number, number];
  return {
    ...(!Number.isNaN(first) && { from: new Date(localMidnight(first)).toISOString() }),
    ...(!Number.isNaN(last) && { to: new Date(localMidnight(last + DAY_MS) - 1).toISOString() }),
  };
}

/** Returns the date of the first of the last 'days' days, in the user's time zone. */
export const firstOfLastDays = (days: number, now = Date.now()): string => new Date(now + offsetAt(now) - (Math.min(days, 9000) - 1) * DAY_MS).toISOString().slice(0, 10);
