// Submits the current user's decisions on one or more signing requests.
// SPDX-License-Identifier: Apache-2.0
import { Refusal, api, got, type Request, type Row } from './client.ts';
import { usePasskey } from './passkeys.ts';

export type Intent = 'Approve' | 'Deny';
export interface Code {
  token: string;
  code: string;
}
export type Decidable = Pick<Row, 'signingRequestId' | 'fileName' | 'approvals' | 'size' | 'sha256'> | Request;

/** Approves or denies a request. Returns true if the decision has taken effect, or false if it is recorded and takes effect
 * shortly. */
export async function decide(organizationId: string, request: Decidable, intent: Intent, comment: string, code: Code | null): Promise<boolean> {
  const path = `/Api/v1/{organizationId}/SigningRequests/{requestId}/${intent}` as const;
  const body = { ...(comment && { comment }), ...code };
  const params = { path: { organizationId, requestId: request.signingRequestId } };
  const answer = await got<object>(api.POST(path, { params, body })).catch(async (cause: unknown) => {
    if (!(cause instanceof Refusal) || !cause.passkey) throw cause;
    return got<object>(api.POST(path, { params, body: { ...body, passkey: await usePasskey(cause.passkey) } }));
  });
  return !('recorded' in answer);
}

/** Returns whether the error means that the decision was already made, as after a lost response. */
export const isRepeat = (cause: unknown): boolean => cause instanceof Refusal && ['decision.voted', 'decision.used'].includes(cause.code);
/** Returns whether the error leaves it unknown if the gateway received the call. */
export const isUnclear = (cause: unknown): boolean => cause instanceof Refusal && (cause.status === 0 || cause.status >= 500);
