// Provides the result of a request to the components that list its files, so that they describe signing in the right tense.
// SPDX-License-Identifier: Apache-2.0
import { getContext, setContext } from 'svelte';

export type SigningOutcome = 'open' | 'signed' | 'unsigned';
const KEY = Symbol('signing outcome');

/** Sets the function that returns the outcome for the calling component's children. */
export function provideOutcome(outcome: () => SigningOutcome): void {
  setContext(KEY, outcome);
}

/** Returns the function that a parent provided. Without one, the request counts as open. */
export const useOutcome = (): (() => SigningOutcome) => getContext<(() => SigningOutcome) | undefined>(KEY) ?? (() => 'open');
