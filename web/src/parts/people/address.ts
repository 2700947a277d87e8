// Keeps filters in the URL, so a shared URL shows the same view.
// SPDX-License-Identifier: Apache-2.0

/** Returns a page's URL with one filter changed; '' removes the filter. */
export function addressWith(path: string, query: URLSearchParams, name: string, value: string): string {
  const next = new URLSearchParams(query);
  if (value === '') next.delete(name);
  else next.set(name, value);
  return `${path}${next.size > 0 ? `?${next}` : ''}`;
}
