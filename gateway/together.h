/* Takes in a wave of hash requests (waves.h): one look for repeats, one commit, one signature and
 * one partition for all. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "repeats.h"
#include "requests.h"

/* One of them, without an Idempotency-Key; on its own thread's stack. */
struct rider {
    struct call *c;
    struct repeat *repeat;             /* gets its id */
    Cs__Commands__RequestSubmitted *m; /* names it by repeat->request_id */
    struct submitted *out;             /* gets its waiter when it is taken */
    bool taken;        /* else it may be a repeat, or the database is away: nothing was sent */
    struct cs_err err; /* of one that was taken: whether Kafka has it */
};

/* A wave_sender. */
void together_send(void *const *riders, size_t n);
