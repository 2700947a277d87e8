// The two calls of the decision page (web/API.md).
// SPDX-License-Identifier: Apache-2.0
import { usePasskey } from './passkeys.ts';

const PATIENCE_MS = 20_000;

/**
 * @typedef {object} Answer
 * @property {number} status  HTTP status; 0 when no complete answer came
 * @property {any} body       parsed JSON, {} when there was none
 */

/**
 * What would be decided.
 * @param {string} token
 * @param {object} [files] of an archive, which ones: group, q, page
 * @returns {Promise<Answer>}
 */
export function preview(token, files) {
  return post('/Api/v1/Decisions/Preview', { token, ...files });
}

/** Asks which of the two codes this is. Decides nothing; a wrong code counts as a try. */
export function checkCode(token, code) {
  return post('/Api/v1/Decisions', { token, code, dryRun: true });
}

/** Decides. If the signing policy requires a passkey, the browser asks for it. */
export async function decide(token, code, comment) {
  const answer = await post('/Api/v1/Decisions', { token, code, comment });
  if (!answer.body.passkey) return answer;
  return usePasskey(answer.body.passkey).then(
    (passkey) => post('/Api/v1/Decisions', { token, code, comment, passkey }),
    (cause) => ({ status: 403, body: { code: 'decision.passkey', detail: cause.message } }),
  );
}

async function post(path, body) {
  try {
    const response = await fetch(path, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', Accept: 'application/json' },
      body: JSON.stringify(body),
      cache: 'no-store',
      credentials: 'omit',
      redirect: 'error',
      referrerPolicy: 'no-referrer',
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
    return { status: response.status, body: await json(response) };
  } catch {
    return { status: 0, body: {} };
  }
}

async function json(response) {
  try {
    return (await response.json()) ?? {};
  } catch {
    return {};
  }
}
