// Keeps the filters of the request list in the URL, so a shared URL shows the same list.
// SPDX-License-Identifier: Apache-2.0
const LISTS = ['waitsFor', 'stuck'];
const ours = ['status', 'projectSlug', 'signingPolicySlug', 'certificateSlug', 'submitter', 'fileName', 'sha256', ...LISTS];
const DAY_MS = 86_400_000;

/** Returns the URL with one filter changed. A search term that is a SHA-256 digest searches by digest. */
export function addressWith(query: URLSearchParams, name: string, value: string): string {
  const next = new URLSearchParams(query);
  const key = name === 'fileName' && /^[0-9a-f]{64}$/i.test(value) ? 'sha256' : name;
  for (const other of [...LISTS, ...(name === 'fileName' ? ['fileName', 'sha256'] : [])]) next.delete(other);
  if (value === '') next.delete(key);
  else next.set(key, value);
  return `/requests${next.size > 0 ? `?${next}` : ''}`;
}

/** Converts the filters to API parameters. 'days' includes today: 1 is today, 7 is the last seven days. */
export function apiQuery(query: URLSearchParams, now = Date.now()): Record<string, string> {
  const asked = Object.fromEntries(ours.map((name) => [name, query.get(name) ?? '']).filter(([, value]) => value !== ''));
  const days = Number(query.get('days'));
  return days > 0 ? { ...asked, from: new Date(now - (days - 1) * DAY_MS).toISOString().slice(0, 10) } : asked;
}
