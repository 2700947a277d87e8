// Derives slugs, the identifiers used in URLs, the CLI and organization.yaml.
// SPDX-License-Identifier: Apache-2.0
const PLAIN: Record<string, string> = { ä: 'ae', ö: 'oe', ü: 'ue', ß: 'ss', æ: 'ae', ø: 'o', å: 'a', đ: 'd', ð: 'd', þ: 'th', ł: 'l', œ: 'oe', ı: 'i' };

/** Returns the slug for a name: "Außendienst (Größe)" -> "aussendienst-groesse". A name without Latin letters has none. */
export const slugOf = (name: string): string =>
  name
    .normalize('NFC')
    .toLowerCase()
    .replace(/\P{ASCII}/gu, (c) => PLAIN[c] ?? c)
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/[^a-z0-9._]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .slice(0, 100);
