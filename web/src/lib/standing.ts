// Where a request stands, for the one who looks at it: a picture, a word, and what belongs to it.
// SPDX-License-Identifier: Apache-2.0
import { fill, t } from '../texts/index.ts';
import type { Approvals, Request, Row } from './client.ts';
import { about, left, list } from './format.ts';
import type { IconName } from './icons.ts';
import { userLabel } from './user.ts';

export interface Standing {
  tone: 'wait' | 'good' | 'bad' | 'none';
  icon: IconName;
  turning?: boolean;
  word: string;
  /** What belongs to it: time left, who, why. */
  more: string;
}

type Shown = Partial<Request> & Pick<Row, 'status' | 'workflowStatus' | 'isFinalStatus'>;

export const asksMe = (r: { approvals?: Approvals }, userId: string): boolean => r.approvals?.asked?.some((a) => a.userId === userId) ?? false;
export const approved = (approvals: Approvals | undefined): number => approvals?.given.filter((g) => g.decision === 'approve').length ?? 0;
/** Approvals that are still to come. */
export const missing = (approvals: Approvals | undefined): number => Math.max(0, (approvals?.required ?? 0) - approved(approvals));

const approvalsSoFar = (r: Shown) => (r.approvals && r.approvals.required > 0 ? t.state.approvals(approved(r.approvals), r.approvals.required) : '');
const denier = (r: Shown) => userLabel(r.approvals?.given.find((g) => g.decision === 'deny'));

/** What keeps it, in the server's own words; '' for nothing. */
export function heldBy(r: Pick<Shown, 'frozen' | 'waiting'>): string {
  return r.frozen ? fill(t.state.stoppedBy, { name: r.frozen.by, reason: r.frozen.reason }) : (r.waiting?.message ?? '');
}

/** Files that the same thing holds up, together. */
export function byCause(rows: Row[]): [why: string, rows: Row[]][] {
  const found = new Map<string, Row[]>();
  for (const row of rows) found.set(heldBy(row), [...(found.get(heldBy(row)) ?? []), row]);
  return [...found];
}

/** The cause in a word; the sentence about it is the server's. */
function held(code: string): string {
  if (code.startsWith('tsa.')) return t.state.waitsForTimestamp;
  if (code.startsWith('keys.')) return t.state.waitsForKey;
  return code === 'mail.refused' ? t.state.waitsForMail : t.state.waits;
}

function waitsForPeople(r: Shown, userId: string): Standing {
  const more = r.decideUntil ? left(r.decideUntil).words : '';
  if (asksMe(r, userId)) return { tone: 'wait', icon: 'clock', word: t.state.waitsForYou, more };
  const names = (r.approvals?.asked ?? []).filter((a) => !a.awayUntil).map(userLabel);
  const word = names.length > 0 && names.length < 4 ? t.state.waitsFor(list(names, missing(r.approvals) < names.length ? 'disjunction' : 'conjunction')) : t.state.waitsForApproval;
  return { tone: 'none', icon: 'clock', word, more };
}

function goesOn(r: Shown): Standing {
  if (r.workflowStatus === 'QueuedForProcessing') return { tone: 'none', icon: 'busy', turning: true, word: t.state.inLine, more: r.queue ? (r.queue.etaSeconds ? about(r.queue.etaSeconds) : t.state.place(r.queue.position)) : '' };
  return { tone: 'none', icon: 'busy', turning: true, word: r.workflowStatus === 'Processing' ? t.state.beingSigned : t.state.arrived, more: '' };
}

export function standing(r: Shown, userId: string): Standing {
  if (r.frozen) return { tone: 'wait', icon: 'stop', word: t.state.stopped, more: t.state.by(r.frozen.by) };
  if (r.waiting && !r.isFinalStatus && !asksMe(r, userId)) return { tone: 'wait', icon: 'clock', word: held(r.waiting.code), more: '' };
  switch (r.status) {
    case 'WaitingForApproval':
      return waitsForPeople(r, userId);
    case 'Completed':
      if (r.afterRevocation) return { tone: 'wait', icon: 'warn', word: t.state.signedLate, more: '' };
      return { tone: 'good', icon: 'sign', word: t.state.signed, more: '' };
    case 'Denied':
      return { tone: 'bad', icon: 'denied', word: t.state.denied, more: denier(r) ? t.state.by(denier(r)) : '' };
    case 'Failed':
      return { tone: 'bad', icon: 'denied', word: t.state.failed, more: '' };
    case 'Canceled':
      return r.canceledBy ? { tone: 'none', icon: 'stop', word: t.state.canceled, more: t.state.by(userLabel(r.canceledBy)) } : { tone: 'none', icon: 'clock', word: t.state.expired, more: approvalsSoFar(r) };
    default:
      return goesOn(r);
  }
}
