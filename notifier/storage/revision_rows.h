/* Reads the table 'config_revisions', which the gateways write. All results are in the caller's
 * arena. Nothing here is verified: a caller that must trust a revision opens its envelope.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "base/uuid.h"

#include "proto/config.pb-c.h"

/* One revision of an entity. */
struct revision_row {
    const char *entity_id;
    const char *organization_id;
    const char *parent_id;
    const char *event_id;
    Cs__Config__EntityKind kind;
    int64_t revision;
    int64_t created_at_ms;
    bool deleted;
    struct cs_bytes body;     /* the serialized entity */
    struct cs_bytes envelope; /* the signed ConfigChanged event */
};
/* A list of revisions. */
struct revision_rows {
    const struct revision_row *at;
    size_t n;
};
/* A list of only the bodies or only the envelopes, for results that can have thousands of rows. */
struct revision_blobs {
    const struct cs_bytes *at;
    size_t n;
};

/* The most rows in a page, in a list of changes and in the history of a freeze. */
enum { REVISIONS_PAGE = 100, REVISIONS_CHANGES = 500, REVISIONS_HISTORY = 1000 };

/* Sets *out to the newest revision of an entity, even if it is deleted, or to NULL if there is
 * none. */
enum cs_rc revisions_head(struct cs_db *db, const char *entity_id, struct cs_arena *a,
                          const struct revision_row **out, struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to the entity's last revision before 'revision' that is not a deletion, or to NULL. */
enum cs_rc revisions_previous(struct cs_db *db, const char *entity_id, uint64_t revision,
                              struct cs_arena *a, const struct revision_row **out,
                              struct cs_err *err) CS_MUST_CHECK;

/* Lists the bodies of an organization's current entities of one kind, ordered by slug. */
enum cs_rc revisions_current(struct cs_db *db, const char *organization_id,
                             Cs__Config__EntityKind kind, struct cs_arena *a,
                             struct revision_blobs *out, struct cs_err *err) CS_MUST_CHECK;
/* Like revisions_current(), followed by the deleted entities. */
enum cs_rc revisions_current_and_deleted(struct cs_db *db, const char *organization_id,
                                         Cs__Config__EntityKind kind, struct cs_arena *a,
                                         struct revision_blobs *out,
                                         struct cs_err *err) CS_MUST_CHECK;
/* Lists the current entities of one kind in all organizations. */
enum cs_rc revisions_current_everywhere(struct cs_db *db, Cs__Config__EntityKind kind,
                                        struct cs_arena *a, struct revision_rows *out,
                                        struct cs_err *err) CS_MUST_CHECK;
/* Lists up to REVISIONS_CHANGES revisions of one kind created at or after 'since_ms', oldest first.
 */
enum cs_rc revisions_since(struct cs_db *db, Cs__Config__EntityKind kind, int64_t since_ms,
                           struct cs_arena *a, struct revision_rows *out,
                           struct cs_err *err) CS_MUST_CHECK;

/* Lists up to REVISIONS_CHANGES revisions of signing policies, certificates and API tokens that
 * were created at or after 'since_ms' and whose event has no row in 'notices'. They are ordered by
 * organization, and then oldest first. The envelopes are left empty. */
enum cs_rc revisions_unreported(struct cs_db *db, int64_t since_ms, struct cs_arena *a,
                                struct revision_rows *out, struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to the revision that this event created, or to NULL if there is none. */
enum cs_rc revisions_by_event(struct cs_db *db, const char *event_id, struct cs_arena *a,
                              const struct revision_row **out, struct cs_err *err) CS_MUST_CHECK;

/* The position in the history of an organization's signing policies. Set the first two members and
 * zero the rest. */
struct policy_cursor {
    const char *organization_id;
    const char *policy_id; /* NULL for all policies */
    char after[CS_UUID_TEXT];
    int64_t revision;
    bool finished;
};
/* Reads the next page of policy revisions that are not deletions, and advances the cursor. */
enum cs_rc revisions_policy_page(struct cs_db *db, struct policy_cursor *cursor, struct cs_arena *a,
                                 struct revision_rows *out, struct cs_err *err) CS_MUST_CHECK;

/* Lists the envelopes of a freeze up to and including 'revision', newest first. */
enum cs_rc revisions_freeze_history(struct cs_db *db, const char *freeze_id, int64_t revision,
                                    struct cs_arena *a, struct revision_blobs *out,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Reads a page of the freeze revisions created at or after 'since_ms' whose event has no row in
 * 'notices', oldest first. */
enum cs_rc revisions_unprocessed_freezes(struct cs_db *db, int64_t since_ms, struct cs_arena *a,
                                         struct revision_rows *out,
                                         struct cs_err *err) CS_MUST_CHECK;
/* Lists the newest revision of each freeze that changed at or after 'since_ms', in the
 * organizations that have waiting requests (see request_rows.h). The envelopes are left empty. */
enum cs_rc revisions_freezes_with_requests(struct cs_db *db, int64_t since_ms, struct cs_arena *a,
                                           struct revision_rows *out,
                                           struct cs_err *err) CS_MUST_CHECK;

/* The newest revision of a webhook, with its secrets. A secret that is not set is "". */
struct webhook_row {
    bool found;
    struct cs_bytes envelope;
    const char *authorization;
    const char *secret;
};
/* Reads a webhook's revision and secrets in one statement, so that they belong together. */
enum cs_rc revisions_webhook(struct cs_db *db, const char *webhook_id, struct cs_arena *a,
                             struct webhook_row *out, struct cs_err *err) CS_MUST_CHECK;
