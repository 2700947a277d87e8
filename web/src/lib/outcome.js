// Every answer of the server in words: what happened, what it means, what to do.
// SPDX-License-Identifier: Apache-2.0
import { fill, t } from '../texts/index.ts';

/**
 * @typedef {object} Outcome
 * @property {'good'|'neutral'|'bad'|'wait'} tone
 * @property {string} title
 * @property {string} text
 * @property {boolean} [final]  nothing more can be done on this page
 * @property {boolean} [retry]  the same step may be tried again
 */

/** 'What' is the name of its words. */
function told(tone, what, values = {}) {
  const [title, text] = t.outcomes[what];
  return { tone, title, text: fill(text, values) };
}

const CLOSED = {
  used: told('neutral', 'used'),
  voided: told('neutral', 'voided'),
  superseded: told('neutral', 'superseded'),
  expired: told('neutral', 'expired'),
  decided: told('neutral', 'decided'),
  forbidden: told('bad', 'forbidden'),
  unknown: told('bad', 'unknown'),
};

const BY_CODE = {
  'decision.used': CLOSED.used,
  'decision.voted': CLOSED.used,
  'decision.superseded': CLOSED.superseded,
  'decision.voided': CLOSED.voided,
  'decision.late': CLOSED.decided,
  'decision.expired': CLOSED.expired,
  'decision.own_request': CLOSED.forbidden,
  'decision.not_an_approver': CLOSED.forbidden,
};

const final = (o) => ({ ...o, final: true });

/** Why an invitation that the preview shows is not open any more. */
export function closed(invitationState) {
  return final(CLOSED[invitationState] ?? CLOSED.decided);
}

/** @returns {Outcome} for an answer that is neither a preview nor a checked code */
export function refused({ status, body }, step) {
  const known = BY_CODE[body.code];
  if (known) return final(known);
  if (body.code?.includes('passkey')) return { tone: 'bad', title: t.passkeys.approval.failed, text: body.detail.replace(/^./, (c) => c.toUpperCase()).replace(/\.?$/, '.'), retry: true };
  if (status === 409) return final(CLOSED.used);
  if (status === 410) return final(CLOSED.expired);
  if (status === 403 && typeof body.triesLeft === 'number') return wrongCode(body.triesLeft);
  if (status === 403 || status === 404 || (status === 400 && step === 'preview')) {
    return final(CLOSED.unknown);
  }
  if (status === 400) {
    const { text, ...rest } = told('bad', 'notUnderstood');
    return { ...rest, text: typeof body.detail === 'string' && body.detail !== '' ? body.detail : text, retry: true };
  }
  return later(status, step);
}

function wrongCode(triesLeft) {
  if (triesLeft <= 0) return final(told('bad', 'noTriesLeft'));
  return { tone: 'bad', title: t.unready.wrongCode, text: t.unready.triesLeft(triesLeft), retry: true };
}

function later(status, step) {
  return { tone: 'wait', title: status === 0 ? t.unready.offline : t.unready.busy, text: t.unready[step], retry: true };
}

/** @returns {Outcome} for 200 and 202 of a decision */
export function decided({ status, body }, meaning, subject) {
  if (status === 202) return final(told('good', 'recorded'));
  if ((body.decision ?? meaning) === 'deny') return final(told('neutral', 'denied', { file: subject }));
  return final(told('good', body.status === 'WaitingForApproval' ? 'approvedOne' : 'approved', { file: subject }));
}
