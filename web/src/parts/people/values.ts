// Formats the values of configuration changes for display.
// SPDX-License-Identifier: Apache-2.0
import { when } from '../../lib/format.ts';
import { visible } from '../../lib/text.js';
import { t } from '../../texts/index.ts';

const SWITCHES = ['ci', 'isCi', 'disabled', 'forgotten', 'revoked', 'default', 'hashes', 'revokesOlder', 'frozen'];
const MOMENT = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/** Formats a field's value, spelling out flags, empty values and times. */
export function said(field: string, value: string | undefined): string {
  if (SWITCHES.includes(field)) return value ? t.people.changes.yes : t.people.changes.no;
  if (!value) return t.people.changes.nothing;
  return MOMENT.test(value) ? when(value) : value;
}

const SHORT = 300;
/** Returns whether a value, such as XML, should be shown line by line. */
export const isLong = (value: string): boolean => value.length > SHORT || value.includes('\n');

/** Returns the lines in which two texts differ, with one line of context before and after if both texts have it. */
export function differing(before: string, after: string): [string, string] {
  if (before === '' || after === '') return [before, after];
  const [a, b] = [before.split('\n'), after.split('\n')];
  let head = 0;
  while (head < a.length && head < b.length && a[head] === b[head]) head++;
  let tail = 0;
  while (tail < a.length - head && tail < b.length - head && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  const part = (lines: string[]) => lines.slice(head, lines.length - tail).join('\n');
  return [part(a), part(b)];
}

/** Makes hidden characters visible, but keeps line breaks. */
export const inLines = (text: string): string => text.split('\n').map(visible).join('\n');
