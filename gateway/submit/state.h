/* Defines the gateway's state for submissions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/chain.h"

#include <pthread.h>
#include <stdatomic.h>

/* The members of struct gateway that belong to submit/. */
struct gateway_submit {
    struct idempotency_writer *idempotency_writer; /* records submissions in MariaDB */
    struct hash_batcher *hash_batcher;             /* batches hash requests per signing policy */
    struct url_downloads *url_downloads;           /* NULL in a command */
    pthread_mutex_t chains_lock;                   /* guards 'valid_chains' */
    struct cs_chain_memory valid_chains;           /* certificates that passed validation */
    atomic_int partitions;     /* Kafka partitions that requests are spread over; 0 until known */
    atomic_bool abort_uploads; /* shutdown no longer waits for uploads */
};
