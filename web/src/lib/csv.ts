// Writes CSV files in which spreadsheet programs keep user text as text, even "=1+1" and "3-4".
// SPDX-License-Identifier: Apache-2.0
import { visible } from './text.js';

const FORMULA = /^[=+\-@\t\r＝＋－＠]/u;
/** Matches text that a spreadsheet could read as a number or a date. */
const NUMBER = /^(?=.*\d)(?:[\d.,:/+\-% $()]|e|am|pm|t|z|jan[a-z]*|feb[a-z]*|mar[a-z]*|apr[a-z]*|may|june?|july?|aug[a-z]*|sep[a-z]*|oct[a-z]*|nov[a-z]*|dec[a-z]*)+$/i;
const SMALL = /^(?:0|[1-9]\d{0,10})$/;

/** Strings are user text and are escaped. Numbers and dates stay usable in calculations. */
export type Cell = string | number | Date;

function cell(value: Cell): string {
  if (typeof value === 'number') return String(value);
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? '' : value.toISOString();
  // Characters that hide or reorder text are written out, as on the pages. Tabs and line breaks are harmless in a quoted cell.
  const text = value.replace(/[^\t\r\n]+/g, visible);
  const changed = FORMULA.test(text) || (NUMBER.test(text) && !SMALL.test(text)) || /^(?:true|false)$/i.test(text);
  return `"${changed ? "'" : ''}${text.replaceAll('"', '""')}"`;
}

/** Returns the rows as CSV. It starts with a byte order mark, without which some programs assume another encoding. */
export const csv = (rows: Cell[][]): string => `\ufeff${rows.map((row) => `${row.map(cell).join(',')}\r\n`).join('')}`;

/** Makes the browser save the text as a CSV file. */
export function download(text: string, fileName: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/csv' }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** The maximum number of entries in an export. */
export const MOST = 10_000;
/** Fetches the pages of a list, up to MOST rows, and reports progress. 'more' is true if rows remain. */
export async function whole<T>(page: (cursor: string) => Promise<{ rows: T[]; next: string | undefined }>, tell: (read: number) => void): Promise<{ rows: T[]; more: boolean }> {
  const rows: T[] = [];
  let cursor = '';
  do {
    tell(Math.max(1, rows.length));
    const some = await page(cursor);
    rows.push(...some.rows);
    cursor = some.next ?? '';
  } while (cursor !== '' && rows.length < MOST);
  return { rows, more: cursor !== '' };
}
