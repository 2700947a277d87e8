// Keeps the filters of the request list in the URL, so a shared URL shows the same list.
// SPDX-License-Identifier: Apache-2.0
import { startOfDay, today } from './format.ts';

const LISTS = ['waitsFor', 'stuck'];
const ours = ['status', 'projectSlug', 'signingPolicySlug', 'certificateSlug', 'submitter', 'q', 'fileName', 'sha256', ...LISTS];
/** The parameters that a filter replaces. */
const REPLACES: Record<string, string[]> = { q: ['fileName', 'sha256'], days: ['from', 'to'], from: ['days'], to: ['days'] };

/** Returns the URL with one filter changed. */
export function addressWith(query: URLSearchParams, name: string, value: string): string {
  const next = new URLSearchParams(query);
  for (const other of [...LISTS, ...(REPLACES[name] ?? [])]) next.delete(other);
  if (value === '') next.delete(name);
  else next.set(name, value);
  return `/requests${next.size > 0 ? `?${next}` : ''}`;
}

/** The API accepts times from 1970 to 9999. */
const apiTime = (ms: number) => (Number.isNaN(ms) ? '' : new Date(Math.min(Math.max(0, ms), Date.UTC(9999, 11, 31))).toISOString());

/** Converts the filters to API parameters. 'from' and 'to' are days in the user's time zone, and both are included. 'days' includes
 * today: 1 is today, 7 is the last seven days. */
export function apiQuery(query: URLSearchParams): Record<string, string> {
  const days = Number(query.get('days'));
  const from = apiTime(days > 0 ? startOfDay(today(), 1 - days) : startOfDay(query.get('from') ?? ''));
  const to = apiTime(startOfDay(query.get('to') ?? '', 1) - 1);
  const all = [...ours.map((name) => [name, query.get(name)?.trim() ?? '']), ['from', from], ['to', to]];
  return Object.fromEntries(all.filter(([, value]) => value !== ''));
}
