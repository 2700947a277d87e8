// Lists and creates the keys that the signers generate in their HSM token.
// SPDX-License-Identifier: Apache-2.0
import { Refusal, api, got, type Me, type Schemas } from '../client.ts';

export type PoolKey = Schemas['PoolKey'];
export type KeyWords = Schemas['PoolKeyWords'];
export const KINDS = ['rsa-3072', 'rsa-4096', 'ec-p256', 'ec-p384'] as const;
const EVERY_MS = 1000;

/** Returns the keys, or null if this gateway cannot create keys and an operator creates them on a signer's machine. */
export async function loadKeys(me: Me): Promise<PoolKey[] | null> {
  try {
    return (await got(api.GET('/Api/v1/{organizationId}/Keys', { params: { path: { organizationId: me.organizationId } } }))).keys;
  } catch (cause) {
    if (cause instanceof Refusal && cause.status === 404) return null;
    throw cause;
  }
}

/** Requests a new key and polls until the signers respond. Throws a Refusal if key generation fails. */
export async function makeKey(me: Me, words: KeyWords): Promise<PoolKey> {
  let key = await got(api.POST('/Api/v1/{organizationId}/Keys', { params: { path: { organizationId: me.organizationId } }, body: words }));
  while (key.state === 'asked') {
    await new Promise((done) => setTimeout(done, EVERY_MS));
    key = await got(api.GET('/Api/v1/{organizationId}/Keys/{keyId}', { params: { path: { organizationId: me.organizationId, keyId: key.keyId } } }));
  }
  if (key.state === 'failed') throw new Refusal(409, key.failure?.code ?? '', key.failure?.message ?? '');
  return key;
}
