// Holds the user's time zone as reactive state, so displayed times follow a change.
// SPDX-License-Identifier: Apache-2.0
/** Undefined selects the browser's time zone. */
export const chosen = $state<{ zone: string | undefined }>({ zone: undefined });
