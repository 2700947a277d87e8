// Calls the browser's WebAuthn API. It does not call the gateway, so the decision page can use it too.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../texts/index.ts';
import type { components } from './described.d.ts';

export type PasskeyPrompt = components['schemas']['PasskeyPrompt'];
export type PasskeyResponse = components['schemas']['PasskeyResponse'];

/** ES256, Ed25519 and RS256, which lib/webauthn verifies. */
const ALGORITHMS = [-7, -8, -257];
const TIMEOUT_MS = 120_000;

const encode = (bytes: ArrayBuffer): string => btoa(String.fromCharCode(...new Uint8Array(bytes))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
const decode = (text: string) => Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));
const descriptors = (prompt: PasskeyPrompt) => prompt.credentialIds.map((id) => ({ type: 'public-key' as const, id: decode(id) }));

/** Returns why this page cannot use passkeys, or '' if it can. */
export function passkeysUnavailable(): string {
  if (/^(\[.*\]|[\d.]+)$/.test(location.hostname)) return t.passkeys.onAddress;
  if (!isSecureContext) return t.passkeys.insecure;
  return 'PublicKeyCredential' in window ? '' : t.passkeys.unsupported;
}

function explain(cause: unknown, prompt: PasskeyPrompt): string {
  const name = cause instanceof DOMException ? cause.name : '';
  if (name === 'NotAllowedError' || name === 'AbortError') return t.passkeys.canceled;
  if (name === 'InvalidStateError') return t.passkeys.duplicate;
  if (name === 'SecurityError') return t.passkeys.elsewhere(prompt.relyingParty);
  return t.passkeys.failed(cause instanceof Error ? cause.message : String(cause));
}

async function run(prompt: PasskeyPrompt, call: () => Promise<Credential | null>): Promise<PublicKeyCredential> {
  const reason = passkeysUnavailable();
  if (reason) throw new Error(reason);
  const credential = await call().catch((cause: unknown) => {
    throw new Error(explain(cause, prompt), { cause });
  });
  if (!credential) throw new Error(t.passkeys.canceled);
  return credential as PublicKeyCredential;
}

/** Has the user sign the prompt's challenge with a passkey. Throws an Error with a message for the user. */
export async function usePasskey(prompt: PasskeyPrompt): Promise<PasskeyResponse> {
  const credential = await run(prompt, () =>
    navigator.credentials.get({ publicKey: { challenge: decode(prompt.challenge), rpId: prompt.relyingParty, allowCredentials: descriptors(prompt), userVerification: 'required', timeout: TIMEOUT_MS } }),
  );
  const response = credential.response as AuthenticatorAssertionResponse;
  return {
    challenge: prompt.challenge,
    credentialId: encode(credential.rawId),
    authenticatorData: encode(response.authenticatorData),
    clientDataJson: encode(response.clientDataJSON),
    signature: encode(response.signature),
    ...(response.userHandle && { userHandle: encode(response.userHandle) }),
  };
}

/** Has the user create a passkey for an account. Throws an Error with a message for the user. */
export async function createPasskey(prompt: PasskeyPrompt, user: { id: string; name: string; displayName: string }): Promise<PasskeyResponse> {
  const credential = await run(prompt, () =>
    navigator.credentials.create({
      publicKey: {
        challenge: decode(prompt.challenge),
        rp: { id: prompt.relyingParty, name: t.product },
        user: { ...user, id: new TextEncoder().encode(user.id) },
        pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: 'public-key', alg })),
        excludeCredentials: descriptors(prompt),
        authenticatorSelection: { residentKey: 'preferred', userVerification: 'required' },
        timeout: TIMEOUT_MS,
      },
    }),
  );
  const response = credential.response as AuthenticatorAttestationResponse;
  return {
    challenge: prompt.challenge,
    credentialId: encode(credential.rawId),
    authenticatorData: encode(response.getAuthenticatorData()),
    clientDataJson: encode(response.clientDataJSON),
    publicKey: encode(response.getPublicKey() ?? new ArrayBuffer(0)),
  };
}
