// Uploads a file: reads it once for its SHA-256, then sends it in chunks. After a broken connection the upload resumes behind the
// received data.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../texts/index.ts';
import { Refusal, api, got } from './client.ts';
import type { Read } from './sha256.worker.ts';

export interface Progress {
  done: number;
  /** The upload is paused because the connection or session is lost. It resumes automatically. */
  waits?: boolean;
}
type Tell = (progress: Progress) => void;

/** Returns the file's SHA-256. Throws if the file cannot be read or 'signal' aborts. */
export function sha256Of(file: File, tell: Tell, signal: AbortSignal): Promise<string> {
  const worker = new Worker(new URL('./sha256.worker.ts', import.meta.url), { type: 'module' });
  return new Promise<string>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error));
    worker.addEventListener('error', () => reject(new Error(t.newRequest.unreadable)));
    worker.addEventListener('message', (event: MessageEvent<Read>) => {
      if ('done' in event.data) tell(event.data);
      else if ('sha256' in event.data) resolve(event.data.sha256);
      else reject(new Error(event.data.failed));
    });
    worker.postMessage(file);
  }).finally(() => worker.terminate());
}

const KIB = 1024;
const LEAST = 256 * KIB;
const MOST = 32 * KIB * KIB;
const PAUSES_MS = [500, 1_000, 2_000, 4_000, 8_000];

interface To {
  organizationId: string;
  requestId: string;
}
const address = '/Api/v1/{organizationId}/SigningRequests/{requestId}/UploadUnsignedArtifact' as const;

/** Waits, but returns immediately when the network changes. */
function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const go = () => {
      clearTimeout(timer);
      removeEventListener('online', go);
      resolve();
    };
    const timer = setTimeout(go, ms);
    addEventListener('online', go);
    signal.addEventListener('abort', go);
  });
}

/** Returns whether a retry may succeed. */
const passes = (cause: unknown) => cause instanceof Refusal && (cause.status === 0 || cause.status >= 500 || [401, 409, 416].includes(cause.status));

async function piece(file: File, from: number, to: number, path: To, signal: AbortSignal): Promise<boolean> {
  const headers = { 'Content-Type': 'application/octet-stream', 'Content-Range': `bytes ${from}-${to - 1}/${file.size}` };
  const answer = await got(api.POST(address, { params: { path }, headers, signal, body: '' as never, bodySerializer: () => file.slice(from, to) }));
  return answer.complete;
}

/** Uploads the whole file, without a time limit. */
export async function sendFile(file: File, path: To, tell: Tell, signal: AbortSignal): Promise<void> {
  let done = 0;
  let length = 1024 * KIB;
  for (let failed = 0; ; ) {
    signal.throwIfAborted();
    try {
      if (failed > 0) done = (await got(api.GET(address, { params: { path }, signal }))).received;
      const to = Math.min(file.size, done + length);
      const began = performance.now();
      tell({ done });
      if (await piece(file, done, to, path, signal)) return;
      const took = performance.now() - began;
      if (took < 700) length = Math.min(MOST, 2 * length);
      else if (took > 4_000) length = Math.max(LEAST, length / 2);
      done = to;
      failed = 0;
    } catch (cause) {
      if (signal.aborted || !passes(cause)) throw cause;
      tell({ done, waits: true });
      await pause(PAUSES_MS[Math.min(failed++, PAUSES_MS.length - 1)] ?? 0, signal);
    }
  }
}
