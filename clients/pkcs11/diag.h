/* Prints the reason for a failure as one line on stderr, because PKCS #11 returns only codes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <p11-kit/pkcs11.h>

/* Tools often retry a failed step at once in another way. Within this time, an identical failure
 * is treated as the same one. */
enum { DIAG_REPEAT_MS = 1000 };

/* Prints one line with invisible characters escaped, unless this thread has just printed it. */
void diag_print(const char *fmt, ...) CS_PRINTF(1, 2);
/* Prints a message and evaluates to 'rv', as in: return diag_refusal(CKR_KEY_TYPE_INCONSISTENT,
 * "what to change"); */
#define diag_refusal(rv, ...) (diag_print(__VA_ARGS__), (CK_RV)(rv))
/* Prints the error. Returns CKR_HOST_MEMORY for CS_NOMEM, CKR_DEVICE_ERROR for CS_RETRY, and
 * 'refused' otherwise. */
CK_RV diag_failure(const struct cs_err *err, CK_RV refused);
