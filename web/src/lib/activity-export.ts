// Exports all activity entries that match a selection, as CSV or JSON.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../texts/index.ts';
import { loadPage, type AuditEvent, type Selection } from './activity.ts';
import { Refusal } from './client.ts';
import { csv, type Cell } from './csv.ts';
import { visible } from './text.js';
import { userLabel } from './user.ts';

// Programs read the export, so these do not follow the labels of the page. New columns go at the end.
const HEADERS = ['Time', 'Who', 'Change', 'What', 'Project', 'Name', 'Field', 'Before', 'After', 'Signed by', 'With', 'From', 'Log', 'Type', 'Action', 'Count', 'Last time', 'Detail', 'Signing policy', 'Request', 'Event'];
const CHANGES: Record<string, string> = { made: 'Made', changed: 'Changed', removed: 'Removed' };
const [PAGE, ATTEMPTS, PAUSE_MS] = [200, 12, 5000];

/** Writes out the characters that hide or reorder text. Line breaks are kept. */
const safe = (cell: Cell): Cell => (typeof cell === 'string' ? cell.split(/\r?\n/).map(visible).join('\n') : cell);

/** Returns one row for an entry, or one for each changed value of a configuration change. */
function rowsOf(e: AuditEvent): Cell[][] {
  const words = t.people.changes;
  const c = e.change;
  const who = userLabel(e.by) || (c ? words.nobody : '');
  const subject = c ? [CHANGES[c.change] ?? c.change, words.kinds[c.kind] ?? c.kind, c.project ?? '', c.slug] : ['', t.activity.types[e.type] ?? e.type, e.request?.project ?? '', e.request?.fileName ?? e.key?.label ?? e.user?.slug ?? ''];
  const origin = [(c?.signedBy ?? []).join(', '), e.with === 'session' ? words.browser : (e.with ?? ''), e.from ?? '', e.leaf ?? ''];
  const action = [e.type, e.action, e.count, e.lastAt ? new Date(e.lastAt) : '', e.detail ?? e.key?.subject ?? '', e.request?.signingPolicy ?? '', e.request?.signingRequestId ?? '', e.eventId];
  const values = c?.fields.length ? c.fields.map((f) => [words.fields[f.field] ?? f.field, f.before ?? '', f.after ?? '']) : [['', '', '']];
  return values.map((value) => [new Date(e.at), who, ...subject, ...value, ...origin, ...action].map(safe));
}

/** Returns JSON in which invisible characters are escaped. A parser still reads the original text. */
const jsonOf = (e: AuditEvent): string =>
  JSON.stringify(e).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (found) =>
    found
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join(''),
  );

/** A long export can reach the rate limit, so it waits and continues. */
async function loadPatiently(organizationId: string, selection: Selection, cursor: string) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await loadPage(organizationId, selection, { cursor, limit: PAGE, log: true });
    } catch (cause) {
      if (attempt === ATTEMPTS || !(cause instanceof Refusal) || cause.status !== 429) throw cause;
      await new Promise((resume) => setTimeout(resume, PAUSE_MS));
    }
  }
}

function save(parts: string[], type: string, fileName: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

export interface Exported {
  entries: number;
  /** The entries that have no number in the audit log. */
  unlogged: number;
  logUnavailable: boolean;
}

/** Loads every page and makes the browser save the file. It saves nothing if a page fails. 'progress' gets the number of entries so far. */
export async function exportActivity(organizationId: string, selection: Selection, format: 'csv' | 'json', progress: (entries: number) => void): Promise<Exported> {
  const result = { entries: 0, unlogged: 0, logUnavailable: false };
  const parts = [format === 'csv' ? csv([HEADERS]) : '{"events":['];
  let cursor = '';
  do {
    const page = await loadPatiently(organizationId, selection, cursor);
    if (format === 'csv') parts.push(csv(page.events.flatMap(rowsOf)).replace(/^\ufeff/, ''));
    else parts.push(page.events.map((e, i) => `${result.entries + i === 0 ? '' : ','}\n${jsonOf(e)}`).join(''));
    result.entries += page.events.length;
    result.unlogged += page.events.filter((e) => e.leaf === undefined).length;
    result.logUnavailable ||= page.logUnavailable ?? false;
    progress(result.entries);
    cursor = page.next ?? '';
  } while (cursor !== '');
  if (format === 'json') parts.push('\n]}\n');
  save(parts, format === 'csv' ? 'text/csv' : 'application/json', `activity.${format}`);
  return result;
}
