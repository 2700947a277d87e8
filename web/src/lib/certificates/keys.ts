// Lists and requests the keys that the signers generate or import in their HSM.
// SPDX-License-Identifier: Apache-2.0
import { Refusal, api, got, type Me, type Schemas } from '../client.ts';

export type PoolKey = Schemas['PoolKey'];
export type KeyRequest = Schemas['PoolKeyWords'];
export type Certificate = Schemas['SigningCertificate'];
export type Pool = Schemas['SignerPoolList']['signerPools'][number];
export const KEY_TYPES = ['rsa-3072', 'rsa-4096', 'ec-p256', 'ec-p384'] as const;
const POLL_MS = 500;

const inOrganization = (me: Me) => ({ params: { path: { organizationId: me.organizationId } } });

export const loadCertificates = async (me: Me): Promise<Certificate[]> => (await got(api.GET('/Api/v1/{organizationId}/Certificates', inOrganization(me)))).certificates;
export const loadPools = async (me: Me): Promise<Pool[]> => (await got(api.GET('/Api/v1/{organizationId}/SignerPools', inOrganization(me)))).signerPools;
export const loadKey = (me: Me, keyId: string): Promise<PoolKey> => got(api.GET('/Api/v1/{organizationId}/Keys/{keyId}', { params: { path: { organizationId: me.organizationId, keyId } } }));
export const requestKey = (me: Me, body: KeyRequest): Promise<PoolKey> => got(api.POST('/Api/v1/{organizationId}/Keys', { ...inOrganization(me), body }));

/** Returns the key requests, newest first. A gateway without key generation has none. */
export async function loadKeys(me: Me): Promise<PoolKey[]> {
  try {
    return (await got(api.GET('/Api/v1/{organizationId}/Keys', inOrganization(me)))).keys;
  } catch (cause) {
    if (cause instanceof Refusal && cause.status === 404) return [];
    throw cause;
  }
}

/** Polls until the signers have answered, and passes each state to 'report'. Stops early when 'signal' is aborted. */
export async function waitForKey(me: Me, first: PoolKey, signal: AbortSignal, report: (key: PoolKey) => void): Promise<PoolKey> {
  let key = first;
  report(key);
  while (key.state === 'asked' && !signal.aborted) {
    await new Promise((done) => setTimeout(done, POLL_MS));
    key = await loadKey(me, key.keyId);
    report(key);
  }
  return key;
}

export const usesKey = (certificate: Certificate, key: { label: string; pool: string }): boolean => certificate.key === key.label && (certificate.pool ?? 'default') === key.pool;

/** Returns the certificate that the key request renews, unless that certificate has been replaced or deleted since. */
export function renewedBy(key: PoolKey, certificates: Certificate[]): Certificate | undefined {
  const matches = certificates.filter((c) => key.renews && c.details?.sha256 === key.renews);
  return matches.find((c) => usesKey(c, key)) ?? matches[0];
}

/** Returns whether the key request still lacks its certificate. */
export function awaitsCertificate(key: PoolKey, certificates: Certificate[]): boolean {
  const renewed = renewedBy(key, certificates);
  return key.state !== 'failed' && (!certificates.some((c) => usesKey(c, key)) || (renewed !== undefined && usesKey(renewed, key)));
}

/** Returns the newest request of each key, if that request still lacks its certificate. */
export function pendingKeys(keys: PoolKey[], certificates: Certificate[]): PoolKey[] {
  const live = keys.filter((key) => key.state !== 'failed');
  return live.filter((key) => live.find((other) => other.label === key.label && other.pool === key.pool) === key && awaitsCertificate(key, certificates));
}

/** Returns the slug as a key label. It appends a number if an earlier key has that label. */
export function freeLabel(slug: string, keys: PoolKey[], certificates: Certificate[]): string {
  const used = new Set([...keys.filter((key) => key.state !== 'failed').map((key) => key.label), ...certificates.map((c) => c.key)]);
  let label = slug;
  for (let n = 2; used.has(label); n++) label = `${slug.slice(0, 90)}-${n}`;
  return label;
}
