/* Finds a submission again: one that a client repeats, because it never got the answer to the
 * first. MariaDB is the truth; Redis helps while that is away. SPDX-License-Identifier: Apache-2.0
 */
#pragma once
#include "gateway.h"

#include "base/uuid.h"

enum known {
    KNOWN_NOT,
    KNOWN_DONE,   /* Kafka has it */
    KNOWN_UNSENT, /* nobody knows whether Kafka has it: sending it again does no harm */
    KNOWN_OTHER,  /* the same Idempotency-Key with something else */
    KNOWN_FORMER  /* perhaps: a gateway of the first version stored it, and compared less */
};

struct repeat {
    const char *organization;
    const char *user_id;
    const char *idempotency_key;   /* NULL: none was sent */
    const uint8_t *fingerprint;    /* CS_SHA256_SIZE bytes; of the body, when there is a key */
    const uint8_t *former;         /* the same as the first version made it */
    bool only_look;                /* a new one is not taken: nothing is noted of it */
    char request_id[CS_UUID_TEXT]; /* out */
};

/* The id that the request has if it is new: made from the key, or random. */
void repeat_begin(struct repeat *r);
/* Another random id, of the same partition as 'like' (NULL: any) and beginning with the time (UUID
 * version 7): rows that are written together lie together in every index. */
void repeat_begin_beside(struct repeat *r, const char *like, int partitions);
/* Of up to CS_DB_LIST submissions of one organisation without a key: leaves those in the list that
 * nobody has heard of, in their order, noted in the cache as by repeat_find. */
enum cs_rc repeat_sift(struct gateway *g, struct cs_db *db, const struct repeat **list, size_t *n,
                       struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;
/* Looks in the database (NULL: it is away) and in the cache; sets the id of the first one. Without
 * both, everything is new. CS_RETRY when the database goes away. */
enum cs_rc repeat_find(struct gateway *g, struct cs_db *db, struct repeat *r, struct cs_arena *a,
                       enum known *out, struct cs_err *err) CS_MUST_CHECK;
/* Whether a submission whose file is not there yet may be the repeat of one to this policy. True
 * while nobody can know. */
bool repeat_may_come(struct gateway *g, struct repeat *r, const char *policy_id,
                     struct cs_arena *a);

struct found_request;
struct resolved;
/* lookup.c: whether a new request would come to the same: this one is not over without a signature,
 * and nothing that is configured for it has changed. Who waits for approval is asked again under a
 * changed policy by itself. Needs f->r. */
bool repeat_is_current(struct call *c, const struct found_request *f, const struct resolved *now);
