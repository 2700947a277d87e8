/* Queries one page of the signing requests that a user may see, newest first. The SQL is built
 * so that it reads little more than the page itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "core/query.h"
#include "core/text_fragments.h"

/* A borrowed list of strings. */
struct list_query_ids {
    const char *const *of;
    size_t n;
};

/* Selects the requests under an inclusive range of revisions of one signing policy. */
struct list_query_revisions {
    const char *policy;
    int64_t first;
    int64_t last;
};

/* Selects requests: either the whole organization's, or those of 'policies' plus the submitter's
 * own. All other filters that are set must also match. */
struct list_query {
    const char *organization;
    bool whole;                     /* the whole organization; ignores policies and submitter */
    struct list_query_ids policies; /* all requests under these policies */
    const char *submitter;          /* plus this user's own requests, unless NULL ... */
    bool own_of_any;                /* ... under any policy, even a deleted one, or else */
    struct list_query_ids own;      /* ... under these policies */
    const struct text_query *text;  /* needs CS_FEATURE_REQUEST_INDEX; NULL: any */
    const char *by;                 /* only this submitter's; NULL: any */
    int64_t since_ms;               /* earliest submission time; 0: any */
    uint32_t states;                /* a mask with bit 1 << cs.events.State; 0: any */
    struct list_query_ids words;    /* each must be a prefix of a term in the file name */
    const uint8_t *sha256;          /* of the artifact, CS_SHA256_SIZE bytes; NULL: any */
    bool by_digests; /* it also matches signed and inner files; needs CS_FEATURE_DIGEST_INDEX */
    const struct list_query_revisions *revisions; /* only under these revisions; NULL: any */
    size_t n_revisions;
    int64_t signed_ms; /* only requests signed at or after this time; the order and 'before' then
                          use the finish time. 0: any */
    int64_t until_ms;  /* with signed_ms, the latest submission time; 0: any */
    struct query_cursor before;
    int64_t limit;
    bool migrated; /* the database has CS_FEATURE_LIST_INDEXES; otherwise the query is slow */
};

/* Reads up to q->limit rows after the cursor q->before into the arena. The columns are record,
 * submitted_at_ms (finished_at_ms if signed_ms is set) and request_id. A client that continues
 * from each last row sees every request that existed at its start exactly once, whatever is
 * added meanwhile. */
enum cs_rc list_query_run(struct cs_db *db, const struct list_query *q, struct cs_arena *a,
                          struct cs_rows *out, struct cs_err *err) CS_MUST_CHECK;
