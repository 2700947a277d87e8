/* Fills and searches the table request_digests, which finds requests by the digests of their files.
 * Every function returns the errors of cs_db_query().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "store/query.h"

/* What a digest in the index is of. The values are stored. */
enum digest_kind {
    DIGEST_SUBMITTED_FILE = 1, /* the SHA-256 of a file as it was submitted */
    DIGEST_SIGNED_FILE = 2,    /* the SHA-256 of a file as a request returned it */
    DIGEST_CONTENT = 3,        /* the SHA-256 of an Authenticode digest */
    DIGEST_SIGNATURE = 4       /* the SHA-256 of a signature value */
};

/* The values of the column requests.digest_stage. */
enum digest_stage {
    DIGEST_STAGE_BACKLOG = 0, /* stored before the index existed */
    DIGEST_STAGE_NEW = 1,
    DIGEST_STAGE_OPEN = 2, /* the submitted files are indexed, and the request has not finished */
    DIGEST_STAGE_DONE = 3
};

enum { DIGEST_BATCH_REQUESTS = 50, DIGEST_COLUMNS = 5 };

/* A position among the requests of one stage. Start with only 'stage' and 'organization' set. */
struct digest_cursor {
    enum digest_stage stage;
    const char *organization; /* NULL: all organizations */
    uint8_t artifact_sha256[32];
    char request_id[37];
};

/* Reads up to DIGEST_BATCH_REQUESTS requests that have something to index, and advances the cursor.
 * Column 0 is the record. Hash requests are never returned. */
enum cs_rc digest_query_pending(struct cs_db *db, struct digest_cursor *at, struct cs_arena *a,
                                struct cs_rows *out, struct cs_err *err) CS_MUST_CHECK;

/* Inserts rows of organization, digest, kind, submission time and request, and ignores those that
 * exist. Then it raises the request's stage. */
enum cs_rc digest_query_store(struct cs_db *db, const struct cs_table *rows, const char *request_id,
                              enum digest_stage stage, struct cs_err *err) CS_MUST_CHECK;

/* Sets *out to whether requests from before the migration remain to be indexed. */
enum cs_rc digest_query_has_backlog(struct cs_db *db, struct cs_arena *a, bool *out,
                                    struct cs_err *err) CS_MUST_CHECK;

/* One digest to search for. */
struct digest_key {
    enum digest_kind kind;
    uint8_t digest[32];
};

/* Reads the ids of an organization's requests that have the digest, newest first. Requests with the
 * same policy, submitter and state have the same readers, so only the newest of them is returned.
 */
enum cs_rc digest_query_find(struct cs_db *db, const char *organization,
                             const struct digest_key *key, struct cs_arena *a,
                             struct cs_column *out, struct cs_err *err) CS_MUST_CHECK;
