/* Implements the arithmetic of an hourly limit; see token_bucket.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "token_bucket.h"

static int64_t allowance_of(uint32_t signatures)
{
    return (int64_t)signatures * 3600 * 1000;
}

struct token_bucket token_bucket_full(uint32_t per_hour, int64_t now_ms)
{
    return (struct token_bucket){
        .per_hour = per_hour, .allowance = allowance_of(per_hour), .filled_at_ms = now_ms};
}

/* The comparison comes before the multiplication, which could overflow for an old bucket. */
void token_bucket_refill(struct token_bucket *k, int64_t now_ms)
{
    const int64_t elapsed_ms = now_ms > k->filled_at_ms ? now_ms - k->filled_at_ms : 0;
    const int64_t missing = allowance_of(k->per_hour) - k->allowance;
    k->allowance +=
        missing < 0 || elapsed_ms > missing / k->per_hour ? missing : elapsed_ms * k->per_hour;
    k->filled_at_ms += elapsed_ms;
}

int64_t token_bucket_wait_ms(const struct token_bucket *k, uint32_t n)
{
    const int64_t missing = allowance_of(n < k->per_hour ? n : k->per_hour) - k->allowance;
    return missing <= 0 ? 0 : (missing + k->per_hour - 1) / k->per_hour;
}

void token_bucket_charge(struct token_bucket *k, uint32_t n)
{
    k->allowance -= allowance_of(n);
}

void token_bucket_refund(struct token_bucket *k, uint32_t n)
{
    k->allowance += allowance_of(n);
    if (k->allowance > allowance_of(k->per_hour))
        k->allowance = allowance_of(k->per_hour);
}
