/* Holds the SQL that spans organizations: their list, the lock for creating one, and the history of
 * a user. Results are in the arena. Every function returns the errors of cs_db_query().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "store/query.h"

/* One organization of the installation. */
struct organization_row {
    const char *id;
    int64_t created_at_ms;
    const char *only_user_id; /* "" unless the organization has exactly one user */
};

/* Lists all organizations, oldest first, and stores their number in *n. */
enum cs_rc instance_query_organizations(struct cs_db *db, struct cs_arena *a,
                                        const struct organization_row **out, size_t *n,
                                        struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to whether the database has any organization. */
enum cs_rc instance_query_any_organization(struct cs_db *db, struct cs_arena *a, bool *out,
                                           struct cs_err *err) CS_MUST_CHECK;

/* Takes the lock that lets one process at a time create an organization. The lock belongs to the
 * connection. Returns CS_RETRY if another process still holds it after 30 s. */
enum cs_rc instance_query_lock(struct cs_db *db, struct cs_arena *a,
                               struct cs_err *err) CS_MUST_CHECK;
/* Releases that lock. */
void instance_query_unlock(struct cs_db *db, struct cs_arena *a);

/* Sets *out to the number of the entity's newest revision, or to 0 if it has none. */
enum cs_rc instance_query_revision(struct cs_db *db, const char *entity_id, struct cs_arena *a,
                                   uint64_t *out, struct cs_err *err) CS_MUST_CHECK;
/* Reads the bodies of the entity's revisions, from number 'first' to the newest. */
enum cs_rc instance_query_bodies_since(struct cs_db *db, const char *entity_id, uint64_t first,
                                       struct cs_arena *a, struct cs_column *out,
                                       struct cs_err *err) CS_MUST_CHECK;
