// Verifies a file by its digests or by uploading it, and downloads a request's proof.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../../texts/index.ts';
import { Refusal, api, got, type Schemas } from '../client.ts';
import type { Digests, Message } from './identify.worker.ts';

export type Verification = Schemas['FileVerification'];

function digestsOf(file: File, progress: (done: number) => void, signal: AbortSignal): Promise<Digests> {
  const worker = new Worker(new URL('./identify.worker.ts', import.meta.url), { type: 'module' });
  return new Promise<Digests>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error));
    worker.addEventListener('error', () => reject(new Error(t.verify.unreadable)));
    worker.addEventListener('message', (event: MessageEvent<Message>) => {
      if ('done' in event.data) progress(event.data.done);
      else if ('digests' in event.data) resolve(event.data.digests);
      else reject(new Error(t.verify.unreadable));
    });
    worker.postMessage(file);
  }).finally(() => worker.terminate());
}

/** Verifies the file without sending it. 'progress' receives the number of bytes read so far. */
export async function verifyByDigests(organizationId: string, file: File, progress: (done: number) => void, signal: AbortSignal): Promise<Verification> {
  const body = await digestsOf(file, progress, signal);
  return got(api.POST('/Api/v1/{organizationId}/Files/Verify', { params: { path: { organizationId } }, body, signal }));
}

/** Sends the file to the gateway for verification. A large file takes long, so the client's time limit does not apply. */
export function verifyByUpload(organizationId: string, file: File, signal: AbortSignal): Promise<Verification> {
  const headers = { 'Content-Type': 'application/octet-stream' };
  const params = { path: { organizationId } };
  return got(api.POST('/Api/v1/{organizationId}/Files/VerifyUpload', { params, headers, signal, body: '' as never, bodySerializer: () => file, fetch: (request) => fetch(request) }));
}

const ATTEMPTS = 30;
const PAUSE_MS = 1_000;

/** Returns the request's complete proof. It waits for a request that the audit log does not have yet. */
export async function fetchProof(organizationId: string, requestId: string): Promise<Blob> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await got(api.GET('/Api/v1/{organizationId}/SigningRequests/{requestId}/Proof', { params: { path: { organizationId, requestId } }, parseAs: 'blob' }));
    } catch (cause) {
      if (attempt === ATTEMPTS || !(cause instanceof Refusal) || cause.code !== 'proof.not_logged') throw cause;
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }
}
