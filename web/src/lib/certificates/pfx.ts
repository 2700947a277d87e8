// Encrypts a PFX file and its password to the key daemons of a signer pool. lib/crypto/pfx_envelope.c reads this format.
// SPDX-License-Identifier: Apache-2.0
import { fromBase64, toBase64 } from './pem.ts';

export const MAX_PFX_BYTES = 128 * 1024;
const VERSION = 1;
const DOMAIN = 'countersign pfx import 1';

/** Where the key is to go. A key daemon decrypts the file only for the same organization, pool and label. */
export interface ImportTarget {
  organizationId: string;
  pool: string;
  label: string;
  /** The pool's X25519 public keys, in base64. */
  importKeys: string[];
}

type Bytes = Uint8Array<ArrayBuffer>;
const utf8 = (text: string) => new TextEncoder().encode(text);

function concat(...parts: ArrayLike<number>[]): Bytes {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** The nonce is all zeros, because each key encrypts only one message. */
async function encrypt(key: BufferSource, context: Bytes, plain: Bytes): Promise<Bytes> {
  const aes = await crypto.subtle.importKey('raw', key, 'AES-GCM', false, ['encrypt']);
  return new Uint8Array(await crypto.subtle.encrypt({ name: 'AES-GCM', iv: new Uint8Array(12), additionalData: context }, aes, plain));
}

const generateEphemeralKey = async () => (await crypto.subtle.generateKey({ name: 'X25519' }, false, ['deriveBits'])) as CryptoKeyPair;

/** Returns whether this browser can encrypt a PFX file. That needs X25519, and HTTPS or localhost. */
export const canEncryptPfx = (): Promise<boolean> => generateEphemeralKey().then(() => true, () => false);

/** Returns the value for the API's field 'encryptedPfx'. */
export async function encryptPfx(target: ImportTarget, file: Uint8Array, password: string): Promise<string> {
  const context = concat(utf8(`${target.organizationId}\n${target.pool}\n${target.label}`));
  const pair = await generateEphemeralKey();
  const ephemeral = new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey));
  const contentKey = crypto.getRandomValues(new Uint8Array(32));
  const wrapped = await Promise.all(
    target.importKeys.map(fromBase64).map(async (recipient) => {
      const peer = await crypto.subtle.importKey('raw', recipient, { name: 'X25519' }, false, []);
      const shared = new Uint8Array(await crypto.subtle.deriveBits({ name: 'X25519', public: peer }, pair.privateKey, 256));
      return encrypt(await crypto.subtle.digest('SHA-256', concat(utf8(DOMAIN), shared, ephemeral, recipient)), context, contentKey);
    }),
  );
  const secret = utf8(password);
  const body = await encrypt(contentKey, context, concat([secret.length >> 8, secret.length & 0xff], secret, file));
  return toBase64(concat([VERSION, wrapped.length], ephemeral, ...wrapped, body));
}
