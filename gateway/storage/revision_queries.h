/* Declares the reads of the table config_revisions that only the gateway needs. store/revisions.h
 * has the shared ones. Results are in the arena, and errors are those of store/query.h. Nothing
 * here verifies a row.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/query.h"
#include "store/query.h"

/* Sets *out to the highest revision number of an entity, or to 0 if it has no revision. */
enum cs_rc revision_query_highest(struct cs_db *db, const char *entity_id, struct cs_arena *a,
                                  uint64_t *out, struct cs_err *err) CS_MUST_CHECK;

/* Reads the event IDs of all revisions, sorted as strcmp() sorts them. */
enum cs_rc revision_query_event_ids(struct cs_db *db, struct cs_arena *a, struct cs_column *out,
                                    struct cs_err *err) CS_MUST_CHECK;

/* Identifies a revision. */
struct revision_key {
    const char *entity_id;
    uint64_t number;
};
struct revision_keys {
    const struct revision_key *of;
    size_t n;
};

/* Reads the newest revision of each user and API token that changed at or after 'since_ms', in all
 * organizations. */
enum cs_rc revision_query_changed_credentials(struct cs_db *db, int64_t since_ms,
                                              struct cs_arena *a, struct revision_keys *out,
                                              struct cs_err *err) CS_MUST_CHECK;

/* Reads all revisions of the organization's signing policies that use the certificate, ordered by
 * policy and revision. An empty certificate ID matches nothing. */
enum cs_rc revision_query_policies_using(struct cs_db *db, const char *organization_id,
                                         const char *certificate_id, struct cs_arena *a,
                                         struct revision_keys *out,
                                         struct cs_err *err) CS_MUST_CHECK;

enum { REVISION_HISTORY_ROWS = 100 };

/* Selects the revisions of one entity, or of all entities of an organization. */
struct history_filter {
    const char *organization_id;       /* ignored if entity_id is set */
    const char *entity_id;             /* NULL: all entities */
    int kind;                          /* 0: all kinds */
    uint64_t above;                    /* only revisions with a higher number */
    int64_t from_ms;                   /* the earliest creation time */
    const struct query_cursor *before; /* a creation time and an event ID, exclusive */
};

/* A revision in the history. */
struct history_row {
    const char *entity_id;
    uint64_t number;
    int kind;
    const char *slug;
    const char *parent_id;
    struct cs_bytes body;
    bool deleted;
    int64_t created_at_ms;
    const char *event_id;
    struct cs_bytes envelope;
};
struct history_rows {
    const struct history_row *of;
    size_t n;
};

/* Reads up to REVISION_HISTORY_ROWS matching revisions, newest first. */
enum cs_rc revision_query_history(struct cs_db *db, const struct history_filter *filter,
                                  struct cs_arena *a, struct history_rows *out,
                                  struct cs_err *err) CS_MUST_CHECK;

/* Selects an organization's revisions by ids that occur anywhere in their events. This narrows the
 * search; the caller checks in which field an id occurs. "" occurs in every event. */
struct mention_filter {
    const char *organization_id;
    const char *either[2]; /* at least one of these occurs */
    const char *also;      /* and this one occurs */
    int kind;              /* 0: all kinds */
    int64_t from_ms;
    const struct query_cursor *before;
};

/* Reads up to REVISION_HISTORY_ROWS matching revisions, newest first. */
enum cs_rc revision_query_mentions(struct cs_db *db, const struct mention_filter *filter,
                                   struct cs_arena *a, struct history_rows *out,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Reads the newest body of each user with this slug who is not deleted. An empty
 * 'organization_slug' searches all organizations. */
enum cs_rc revision_query_users_by_slug(struct cs_db *db, const char *slug,
                                        const char *organization_slug, struct cs_arena *a,
                                        struct cs_column *out, struct cs_err *err) CS_MUST_CHECK;

/* Reads the IDs of up to 100 users whose row in users_private has this e-mail address. A NULL
 * 'organization_id' searches all organizations. Organizations take turns in the result, so that one
 * with many users of this address displaces no other. */
enum cs_rc revision_query_users_by_email(struct cs_db *db, const char *address,
                                         const char *organization_id, struct cs_arena *a,
                                         struct cs_column *out, struct cs_err *err) CS_MUST_CHECK;

/* The last recorded use of an API token. */
struct token_use {
    const char *token_id;
    int64_t at_ms;
};
struct token_uses {
    const struct token_use *of;
    size_t n;
};

/* Reads the last use of each API token of the organization that has one. Returns CS_INVALID if the
 * database lacks 008_settings.sql. */
enum cs_rc revision_query_token_uses(struct cs_db *db, const char *organization_id,
                                     struct cs_arena *a, struct token_uses *out,
                                     struct cs_err *err) CS_MUST_CHECK;
