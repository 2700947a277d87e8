/* Lists configuration revisions as field-by-field differences, and implements ETag and If-Match
 * for entities.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* Selects changes, newest first. Zeroed filters select all changes of the organization. */
struct change_diff_query {
    const char *entity_id; /* NULL: all entities */
    int kind;              /* 0: all kinds */
    const char *user_id;   /* the author; NULL: all users */
    uint64_t above;        /* only revisions after this one */
    int64_t from_ms;
    int64_t to_ms;      /* 0: until now */
    const char *cursor; /* NULL: the first page */
    size_t limit;
    bool log; /* include audit log indexes; requires entity_id */
};

/* Stores one page of changes in *out as a JSON array, which the caller releases. *next is the
 * cursor of the next page in the call's arena, or NULL on the last page. Needs c->db. Returns
 * CS_INVALID "query.value" for a malformed cursor. */
enum cs_rc change_diff_list(struct call *c, const struct change_diff_query *q, json_t **out,
                            const char **next, struct cs_err *err) CS_MUST_CHECK;

struct cs_build;
struct history_row;
/* Stores in *out one element of the list of changes, which the caller releases. 'change' is the
 * event in the row's envelope, and 'b' resolves ids to names. Needs c->db. */
enum cs_rc change_diff_describe(struct call *c, struct cs_build *b, const struct history_row *row,
                                const Cs__Config__ConfigChanged *change, json_t **out,
                                struct cs_err *err) CS_MUST_CHECK;

/* Describes a change that is not applied yet. It adds "fields" to 'out', and "project" if the
 * entity is in one. Needs c->db. */
enum cs_rc change_diff_preview(struct call *c, const Cs__Config__ConfigChanged *m, json_t *out,
                               struct cs_err *err) CS_MUST_CHECK;

/* Sets the response's ETag header to the entity's revision. */
void change_diff_set_etag(struct call *c, const struct view_entity *is);
/* Returns true if the call has no If-Match header or names the current revision. Otherwise it
 * answers 412 with the changes since that revision and returns false. */
bool change_diff_check_if_match(struct call *c, const struct view_entity *is);
