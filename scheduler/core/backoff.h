/* Decides when the scheduler retries a job that a signer returned. Each retry adds four entries to
 * the audit log, so the delay grows quickly. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

/* Returns the delay before the next retry. 'code' is the reason that the signer gave, 'retries'
 * counts the retries that have failed, and 'remaining_ms' is the time until the request's deadline.
 */
int64_t backoff_delay_ms(const char *code, uint64_t retries, int64_t remaining_ms);
