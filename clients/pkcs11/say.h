/* PKCS #11 has only codes: the reason goes to standard error, a line for each.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <p11-kit/pkcs11.h>

/* Tools try a failed step again at once, by another way: for so long it is the same failure. */
enum { SAY_SAME_MS = 1000 };

/* One line, with hidden characters written out; not again when this thread has just said it. */
void say(const char *fmt, ...) CS_PRINTF(1, 2);
/* Says why, and is 'rv': return say_refusal(CKR_KEY_TYPE_INCONSISTENT, "what to change"); */
#define say_refusal(rv, ...) (say(__VA_ARGS__), (CK_RV)(rv))
/* Says the failure. The code is 'refused', unless memory or the gateway was lacking. */
CK_RV say_failure(const struct cs_err *err, CK_RV refused);
