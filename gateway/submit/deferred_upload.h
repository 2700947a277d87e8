/* Stores submissions whose artifact is uploaded later. Such a submission stays in MariaDB,
 * signed by a gateway, until the artifact arrives. It is then published like any other.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/commands.pb-c.h"

/* Stores the submission for one day. An unexpired submission with the same id is kept instead.
 * Returns CS_RETRY if 'db' is NULL. */
enum cs_rc deferred_upload_put(struct call *c, struct cs_db *db,
                               const Cs__Commands__RequestSubmitted *m,
                               struct cs_err *err) CS_MUST_CHECK;
/* Reads a submission of the call's organization into the call's arena. Needs c->db. Returns
 * CS_NOT_FOUND if there is none. Returns CS_DENIED with "upload.expired" or "upload.canceled",
 * or without a code if no gateway signed the row. */
enum cs_rc deferred_upload_get(struct call *c, const char *request_id,
                               Cs__Commands__RequestSubmitted **out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Like deferred_upload_get, but for the submitter only. Any other caller gets CS_DENIED without
 * a code, whatever the state of the submission. */
enum cs_rc deferred_upload_get_own(struct call *c, const char *request_id,
                                   Cs__Commands__RequestSubmitted **out,
                                   struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the caller submitted 'm', and uses a token that covers its signing policy. */
bool deferred_upload_is_submitter(struct call *c, const Cs__Commands__RequestSubmitted *m);
/* Marks the submission as canceled, so that its artifact is no longer accepted. Needs c->db. */
enum cs_rc deferred_upload_cancel(struct call *c, const char *request_id,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Deletes the stored submission after its artifact has arrived. */
enum cs_rc deferred_upload_finish(struct cs_db *db, const char *request_id,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Deletes up to 1,000 submissions that expired or were canceled more than a week ago. Rows of
 * the table 'submissions' are kept equally long. */
void deferred_upload_sweep(struct cs_db *db);
/* Whether a submission still waits for its artifact, has expired, or was canceled. */
enum deferred_upload_state {
    DEFERRED_UPLOAD_OPEN,
    DEFERRED_UPLOAD_EXPIRED,
    DEFERRED_UPLOAD_CANCELED
};
/* Returns the state of a submission that is not a signing request yet. An unknown id or a
 * database error yields DEFERRED_UPLOAD_OPEN. */
enum deferred_upload_state deferred_upload_state(struct cs_db *db, const char *request_id,
                                                 struct cs_arena *a);
