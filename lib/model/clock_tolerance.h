/* Defines how far a daemon's clock may be off before the daemon stops writing evidence.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* The evidence verifier refuses events whose times contradict each other by more than five minutes.
 * Two daemons that are off by this much in opposite directions stay below that limit. */
enum { CS_CLOCK_TOLERANCE_MS = 2 * 60 * 1000 };
