// Formats times and sizes for display, in the user's time zone.
// SPDX-License-Identifier: Apache-2.0
import { language, t } from '../texts/index.ts';
import { scaled } from './text.js';
import { chosen } from './zone.svelte.ts';

// Dates use the language of the texts, in the browser's variant: 2:02 PM in American English, otherwise 14:02.
const locale = navigator.languages.find((l) => l.split('-')[0] === language) ?? (language === 'en' ? 'en-GB' : language);

/** Sets the time zone from the profile. '' or an unknown zone selects the browser's zone. */
export function showTimesIn(timeZone = ''): void {
  try {
    chosen.zone = timeZone === '' ? undefined : new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  } catch {
    chosen.zone = undefined;
  }
}

const DAY_MS = 86_400_000;
const MAX_DAY = 3_000_000;
/** Every date on every page has this format. */
const DATE: Intl.DateTimeFormatOptions = { day: 'numeric', month: 'short', year: 'numeric' };

const written = (at: Date, how: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat(locale, { ...how, ...(chosen.zone && { timeZone: chosen.zone }) }).format(at);
const clock = (at: Date) => written(at, { hour: '2-digit', minute: '2-digit' });

/** Returns the day in the user's time zone as a number that increases by one at midnight. */
function day(at: Date): number {
  const parts = new Intl.DateTimeFormat('en', { year: 'numeric', month: 'numeric', day: 'numeric', ...(chosen.zone && { timeZone: chosen.zone }) }).formatToParts(at);
  const of = (type: string) => Number(parts.find((p) => p.type === type)?.value);
  return Date.UTC(of('year'), of('month') - 1, of('day')) / DAY_MS;
}

/** Returns today's date in the user's time zone: "2026-12-15". */
export const today = (): string => new Date(day(new Date()) * DAY_MS).toISOString().slice(0, 10);

/** Returns when a day such as "2026-12-15" begins in the user's time zone, in milliseconds since 1970. 'later' moves the day by that
 * many days. It returns NaN for an invalid date. */
export function startOfDay(isoDate: string, later = 0): number {
  const wanted = Date.parse(`${isoDate}T00:00:00Z`) / DAY_MS + later;
  if (!(Math.abs(wanted) < MAX_DAY)) return NaN;
  // A search also handles days on which the clocks change at midnight.
  let [before, start] = [(wanted - 1) * DAY_MS, (wanted + 1) * DAY_MS];
  while (start - before > 60_000) {
    const middle = Math.floor((before + start) / 120_000) * 60_000;
    if (day(new Date(middle)) < wanted) before = middle;
    else start = middle;
  }
  return start;
}

/** Formats a time: "15 Dec 2026, 17:22". */
export function when(iso: string | undefined): string {
  const at = new Date(iso ?? '');
  return Number.isNaN(at.getTime()) ? '' : `${date(iso)}, ${clock(at)}`;
}

/** Formats a time for use in a sentence: "today at 14:02", "on 15 Dec 2026 at 17:22". */
export function atTime(iso: string | undefined, now = new Date()): string {
  const at = new Date(iso ?? '');
  if (Number.isNaN(at.getTime())) return '';
  const near = t.time.inSentence[String(day(at) - day(now))];
  return t.time.at(near ?? t.time.on(date(iso)), clock(at));
}

/** Formats a standalone time with its zone: "15 Jan 2031, 13:34 CET". */
export function deadline(iso: string | undefined): string {
  const at = new Date(iso ?? '');
  return Number.isNaN(at.getTime()) ? '' : written(at, { ...DATE, hour: '2-digit', minute: '2-digit', timeZoneName: 'short' });
}

/** Formats a date: "15 Dec 2026". */
export function date(iso: string | undefined): string {
  const at = new Date(iso ?? '');
  return Number.isNaN(at.getTime()) ? '' : written(at, DATE);
}

/** Formats a day such as "2026-12-15" like date(), without moving it to the user's time zone. */
export const utcDate = (isoDate: string | undefined): string => (isoDate ? new Intl.DateTimeFormat(locale, { ...DATE, timeZone: 'UTC' }).format(new Date(isoDate)) : '');

/** Formats the heading for one day's events: "Today, 17 Dec 2026". */
export function dayOf(iso: string, now = new Date()): string {
  const at = new Date(iso);
  const near = t.time.days[String(day(at) - day(now))];
  return `${near ? `${near}, ` : ''}${date(iso)}`;
}
/** Formats the time of day: "13:58". */
export const clockOf = (iso: string): string => clock(new Date(iso));

const name = (timeZoneName: 'short' | 'long' | 'longOffset') =>
  new Intl.DateTimeFormat(locale, { timeZoneName, ...(chosen.zone && { timeZone: chosen.zone }) }).formatToParts().find((p) => p.type === 'timeZoneName')?.value ?? '';

/** Returns the zone's short name: "CET". */
export const shortZone = (): string => name('short');
/** Returns the zone's full name: "Central European Standard Time (GMT+01:00)". */
export const longZone = (): string => `${name('long')} (${name('longOffset')})`;

const HOUR = 3_600_000;
function span(ms: number): string {
  const [n, unit] = ms >= 48 * HOUR ? [Math.floor(ms / (24 * HOUR)), 'day'] : ms >= HOUR ? [Math.floor(ms / HOUR), 'hour'] : [Math.max(1, Math.floor(ms / 60_000)), 'minute'];
  return new Intl.NumberFormat(locale, { style: 'unit', unit: String(unit), unitDisplay: 'long' }).format(Number(n));
}

/** Formats a duration: "24 hours". */
export const duration = (seconds: number): string => span(seconds * 1000);

export interface Left {
  words: string;
  /** True if so little time is left that the request needs attention now. */
  short: boolean;
}

/** Formats the remaining time: "23 hours left". 'short' is set below six hours. */
export function left(iso: string | undefined, now = Date.now()): Left {
  const ms = new Date(iso ?? '').getTime() - now;
  return { words: ms <= 0 ? t.time.over : t.time.left(span(ms)), short: ms < 6 * HOUR };
}

/** Formats the elapsed time: "For 12 minutes". */
export const since = (iso: string | undefined, now = Date.now()): string => t.time.since(span(now - new Date(iso ?? '').getTime()));

/** Formats an estimate: "in about 2 minutes". */
export const about = (seconds: number): string => t.time.about(span(seconds * 1000));

/** Formats a size: "48 MiB". */
export function size(bytes: number | undefined): string {
  if (bytes === undefined) return '';
  const [value, unit] = scaled(bytes);
  return unit === '' ? t.time.bytes(value) : `${new Intl.NumberFormat(locale, { maximumFractionDigits: value < 10 ? 1 : 0 }).format(value)} ${unit}`;
}

/** Formats a number for the user's locale. */
export const count = (n: number): string => new Intl.NumberFormat(locale).format(n);

/** Formats a number briefly: "12K". */
export const compact = (n: number): string => new Intl.NumberFormat(locale, { notation: 'compact' }).format(n);

const NAMED = 5;
/** Joins names: "Alice, Bob and Carol". A long list is cut off with "… and 12 others". */
export function list(names: string[], how: 'conjunction' | 'disjunction' = 'conjunction'): string {
  const shown = names.length > NAMED + 1 ? [...names.slice(0, NAMED), t.others(names.length - NAMED)] : names;
  return new Intl.ListFormat(locale, { type: how }).format(shown);
}
