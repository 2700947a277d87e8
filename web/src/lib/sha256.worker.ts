// Computes the SHA-256 of a file of any size in one pass. It runs in a worker, so the page stays responsive.
// SPDX-License-Identifier: Apache-2.0
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';

export type Read = { done: number } | { sha256: string } | { failed: string };

addEventListener('message', (event: MessageEvent<File>) => {
  void (async () => {
    const hash = sha256.create();
    const reader = event.data.stream().getReader();
    const say = (what: Read) => postMessage(what);
    try {
      for (let done = 0, next = await reader.read(); ; next = await reader.read()) {
        if (next.done) break;
        hash.update(next.value);
        done += next.value.length;
        say({ done });
      }
      say({ sha256: bytesToHex(hash.digest()) });
    } catch (cause) {
      say({ failed: String(cause) });
    }
  })();
});
