/* Declares the replacements for functions that a fuzz target's link options name with --wrap.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Declares __wrap_NAME with the type of NAME, so that the compiler rejects a mismatch. */
#define FUZZ_WRAP(name) __typeof__(name) __wrap_##name
