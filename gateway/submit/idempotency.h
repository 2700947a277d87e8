/* Detects duplicate submissions, which a client sends when it did not receive the first
 * response. MariaDB is authoritative, and Redis covers for it while it is unavailable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "base/uuid.h"

/* The result of a search for an earlier submission. */
enum idempotency_match {
    IDEMPOTENCY_NEW,
    IDEMPOTENCY_PUBLISHED,   /* a duplicate whose event Kafka has */
    IDEMPOTENCY_UNCONFIRMED, /* a duplicate whose event Kafka may lack; publishing again is harmless
                              */
    IDEMPOTENCY_CONFLICT,    /* the same Idempotency-Key with different content */
    IDEMPOTENCY_V1_MATCH /* possibly a duplicate: the first gateway version stored it and compared
                    fewer fields */
};

/* Identifies a submission for duplicate detection. */
struct idempotency {
    const char *organization;
    const char *user_id;
    const char *idempotency_key;   /* NULL: none was sent */
    const uint8_t *fingerprint;    /* CS_SHA256_SIZE bytes; with a key, of the body only */
    const uint8_t *former;         /* the fingerprint in the format of the first version */
    bool only_look;                /* only search; do not record a new submission */
    char request_id[CS_UUID_TEXT]; /* output: the new id, or that of the original */
};

/* Sets the id that the request gets if it is new. The id is derived from the Idempotency-Key, or
 * random without one. */
void idempotency_assign_id(struct idempotency *r);
/* Sets a random id in the same Kafka partition as 'like', or in any if that is NULL. The id
 * starts with the time (UUID version 7), so that rows written together are adjacent in every
 * index. */
void idempotency_assign_batch_id(struct idempotency *r, const char *like, int partitions);
/* Removes possible duplicates from 'list', keeps the order of the rest and updates *n. New
 * submissions are recorded in the cache, as by idempotency_find. The list has up to CS_DB_LIST
 * submissions of one organization, none with an Idempotency-Key. */
enum cs_rc idempotency_filter_new(struct gateway *g, struct cs_db *db,
                                  const struct idempotency **list, size_t *n, struct cs_arena *a,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Searches the database and the cache, and sets r->request_id to the original's id for a
 * duplicate. 'db' is NULL while the database is unavailable. Without both stores, every
 * submission is new. Returns CS_RETRY if the database fails during the search. */
enum cs_rc idempotency_find(struct gateway *g, struct cs_db *db, struct idempotency *r,
                            struct cs_arena *a, enum idempotency_match *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Returns whether a submission whose artifact has not arrived yet could duplicate one under this
 * policy. Also returns true if that cannot be determined. */
bool idempotency_may_be_duplicate(struct gateway *g, struct idempotency *r, const char *policy_id,
                                  struct cs_arena *a);

struct found_request;
struct resolved;
/* Returns whether a new request would have the same result as 'f': it has not ended without a
 * signature, and its configuration is unchanged. A policy change does not matter while approval
 * is pending, because approvers are then asked again automatically. Needs f->r. Defined in
 * idempotency_lookup.c. */
bool idempotency_is_current(struct call *c, const struct found_request *f,
                            const struct resolved *now);
