// Confirms the identity of a user who is already signed in.
// SPDX-License-Identifier: Apache-2.0
import { api, askToSignIn, got } from './client.ts';
import { usePasskey, type PasskeyResponse } from './passkeys.ts';

let requested = false;

/** Shows the sign-in form over the current page, which keeps its input. */
export function confirmBySigningIn(): void {
  requested = true;
  askToSignIn();
}

/** Returns whether the sign-in form was opened by confirmBySigningIn, and resets that state. */
export function consumeConfirmationRequest(): boolean {
  const result = requested;
  requested = false;
  return result;
}

/** Returns an assertion that replaces the current password or an authenticator code in one call. */
export async function confirmWithPasskey(): Promise<PasskeyResponse> {
  return usePasskey(await got(api.POST('/Api/v1/Me/Challenge', { body: {} })));
}
