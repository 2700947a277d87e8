/* Selects the users who are notified of a decision or of the end of a request. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/err.h"

#include "proto/events.pb-c.h"
#include "proto/store.pb-c.h"

/* A list of distinct user ids. The list is in the arena; the ids are borrowed from the
 * arguments. */
struct audience {
    const char **ids;
    size_t n;
};

/* Returns the id of the user to notify about a request: the submitter, or the owner if the
 * submitter is a CI user. Returns "" if there is none. */
const char *audience_requester(const Cs__Common__Principal *submitter);
/* Lists the recipients for an accepted decision: 'requester' and the approvers who decided
 * earlier. If the decision ended the approval phase, all other invited approvers are added. The
 * approver who made the decision is not added as an approver. Can fail with CS_NOMEM. */
enum cs_rc audience_decided(const Cs__Events__DecisionRecorded *m,
                            const Cs__Store__RequestRecord *r, const char *requester,
                            struct cs_arena *a, struct audience *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Lists the recipients for the end of a request, whatever its outcome: 'requester' and the
 * approvers who decided. If the request was still pending approval, all invited approvers are
 * added. Can fail with CS_NOMEM. */
enum cs_rc audience_ended(const Cs__Events__RequestStateChanged *m,
                          const Cs__Store__RequestRecord *r, const char *requester,
                          struct cs_arena *a, struct audience *out,
                          struct cs_err *err) CS_MUST_CHECK;
