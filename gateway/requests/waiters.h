/* Calls that wait for something to happen to a request: long polls, fast requests, verdicts on
 * decisions. Thread-safe. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdbool.h>

struct waiters;
struct waiter;

struct waiters *waiters_new(void);
void waiters_free(struct waiters *w);
/* This process ends: nobody waits any longer, now and later; whoever is patient, a moment. */
void waiters_end(struct waiters *w);
bool waiters_ended(struct waiters *w);

/* 'key' is a request id (any event of it wakes), or the event id that a verdict will name as its
 * cause. NULL without memory. Register before asking for the thing. */
struct waiter *waiter_new(struct waiters *w, const char *key);
void waiter_free(struct waiters *w, struct waiter *me);
/* What it waits for is being made and cannot be asked for again at once: a signature. */
void waiter_be_patient(struct waiter *me);
/* True when something came since the last call (or before timeout_ms is over, and before the end).
 */
bool waiter_wait(struct waiters *w, struct waiter *me, int timeout_ms);
/* The last thing that came: payload of its event; borrowed until the next wait. */
struct cs_bytes waiter_last(const struct waiter *me);

/* From the feed: wakes everybody with this key. The payload is copied. */
void waiters_wake(struct waiters *w, const char *key, struct cs_bytes payload);

/* A signer of that pool may answer it directly, until a moment of cs_monotonic_ms. 'pool' is
 * borrowed for the waiter's life. */
void waiter_expect(struct waiters *w, struct waiter *me, const char *pool, int64_t until_ms);
/* Whether anybody with this key expects that. */
bool waiters_expect(struct waiters *w, const char *key);
/* A signer's answer: wakes who expects one of that pool (NULL: nobody), as waiters_wake does.
 * Nobody with this key expects another one afterwards. */
void waiters_answer(struct waiters *w, const char *key, const char *pool, struct cs_bytes payload);
