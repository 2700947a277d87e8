// Runs identify() in a worker, so that the page stays responsive while a large file is read.
// SPDX-License-Identifier: Apache-2.0
import { identify } from './identify.js';

export type Digests = Awaited<ReturnType<typeof identify>>;
export type Message = { done: number } | { digests: Digests } | { failed: string };

addEventListener('message', (event: MessageEvent<File>) => {
  const post = (message: Message) => postMessage(message);
  identify(event.data, (done) => post({ done })).then(
    (digests) => post({ digests }),
    (cause: unknown) => post({ failed: String(cause) }),
  );
});
