// Builds the addresses of the certificate pages, and carries a confirmation from one page to the next.
// SPDX-License-Identifier: Apache-2.0
import { go } from '../router.svelte.ts';

export const certificatePage = (slug: string): string => `/certificates/${slug}`;
export const keyPage = (keyId: string): string => `/certificates/keys/${keyId}`;

let carried = '';

/** Opens a page that shows the message. The current page leaves the history, because its form is done. */
export function goWithMessage(to: string, message: string): void {
  carried = message;
  go(to, true);
  scrollTo(0, 0);
}

/** Returns the message for the page that has just opened, and clears it. */
export function consumeMessage(): string {
  const message = carried;
  carried = '';
  return message;
}
