/* Declares the sources of activity entries. Each one adds the entries that match the query and that
 * the caller may see. All of them need c->db.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "model/activity.h"
#include "page.h"
#include "requests/requests.h"
#include "storage/list_query.h"

/* Selects activity. If neither 'entity' nor 'request' is set, it selects the whole organization. */
struct activity_query {
    struct call *c;
    const struct view_entity *entity;
    const struct found_request *request;
    unsigned types;       /* a mask of 1 << enum cs_activity_type */
    int kind;             /* only changes of this kind of entity; 0: all */
    const char *actor_id; /* "": all users */
    int64_t from_ms;
    struct query_cursor before;
    bool reads_users;               /* the caller may see all users' account activity */
    bool reads_all_requests;        /* otherwise only their own and those under 'readable' */
    struct list_query_ids readable; /* the entity's policies whose requests the caller may see */
    struct list_query_ids others;   /* the entity's other policies */
};

/* Returns whether the query is about an entity of this kind. */
static inline bool activity_query_is(const struct activity_query *q, Cs__Config__EntityKind kind)
{
    return q->entity != NULL && q->entity->kind == kind;
}

/* Returns whether the query includes this type. */
static inline bool activity_query_wants(const struct activity_query *q, enum cs_activity_type type)
{
    return (q->types >> type & 1) != 0;
}

/* Adds configuration changes and freezes (source_changes.c). */
enum cs_rc activity_add_changes(const struct activity_query *q, struct activity_page *page,
                                struct cs_err *err) CS_MUST_CHECK;
/* Adds the rows of the table 'activity' (source_actions.c). */
enum cs_rc activity_add_actions(const struct activity_query *q, struct activity_page *page,
                                struct cs_err *err) CS_MUST_CHECK;
/* Adds submissions, from the table 'requests' (source_submissions.c). */
enum cs_rc activity_add_submissions(const struct activity_query *q, struct activity_page *page,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Adds key creations and CSRs, from the table 'pool_keys' (source_keys.c). */
enum cs_rc activity_add_keys(const struct activity_query *q, struct activity_page *page,
                             struct cs_err *err) CS_MUST_CHECK;
