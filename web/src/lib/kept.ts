// Caches what a page showed last, so it appears immediately when the user returns while the page reloads its data.
// SPDX-License-Identifier: Apache-2.0
const kept = new Map<string, unknown>();
const MOST = 20;

/** Returns the cached value, or null. */
export const recall = <T>(key: string): T | null => (kept.get(key) as T | undefined) ?? null;

/** Caches a value and evicts the oldest one if the cache is full. */
export function keep(key: string, what: unknown): void {
  kept.delete(key);
  kept.set(key, what);
  if (kept.size > MOST) kept.delete(kept.keys().next().value ?? '');
}
