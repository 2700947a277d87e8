/* Implements the arithmetic of an hourly limit. A bucket holds at most one hour's signatures and
 * refills continuously. The functions do no I/O and read no clock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

struct token_bucket {
    uint32_t per_hour; /* the limit; must not be 0 */
    /* The signatures still allowed, times the milliseconds of an hour, so that refilling needs no
     * rounding. It is negative while the bucket is in debt. */
    int64_t allowance;
    int64_t filled_at_ms; /* when 'allowance' was computed */
};

/* Returns a bucket that allows 'per_hour' signatures at 'now_ms'. */
struct token_bucket token_bucket_full(uint32_t per_hour, int64_t now_ms);
/* Adds the allowance that has accrued until 'now_ms'. An earlier time adds nothing. */
void token_bucket_refill(struct token_bucket *k, int64_t now_ms);
/* Returns the milliseconds until the bucket allows n signatures, or 0 if it does now. More
 * signatures than the limit are allowed when the bucket is full. */
int64_t token_bucket_wait_ms(const struct token_bucket *k, uint32_t n);
/* Deducts n signatures, even if that puts the bucket in debt. */
void token_bucket_charge(struct token_bucket *k, uint32_t n);
/* Gives n signatures back, up to a full bucket. */
void token_bucket_refund(struct token_bucket *k, uint32_t n);
