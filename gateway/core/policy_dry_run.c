/* Evaluates past requests under another policy; see policy_dry_run.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "policy_dry_run.h"

#include "base/str.h"

#include <string.h>

enum policy_outcome policy_dry_run_actual(const Cs__Store__RequestRecord *r)
{
    if (r->state == CS__EVENTS__STATE__STATE_COMPLETED || r->authorization_envelope.len > 0)
        return POLICY_OUTCOME_SIGNED;
    if (r->state == CS__EVENTS__STATE__STATE_DENIED)
        return POLICY_OUTCOME_DENIED;
    if (r->state == CS__EVENTS__STATE__STATE_AWAITING_APPROVAL ||
        r->state == CS__EVENTS__STATE__STATE_EXPIRED)
        return POLICY_OUTCOME_WAITING;
    return r->failure != NULL && cs_str_starts(r->failure->code, "policy.")
               ? POLICY_OUTCOME_REJECTED
               : POLICY_OUTCOME_NONE;
}

static bool may_submit(const Cs__Config__SigningPolicy *p, const char *user_id)
{
    size_t i = 0;
    while (i < p->n_submitter_ids && strcmp(p->submitter_ids[i], user_id) != 0)
        i++;
    return i < p->n_submitter_ids;
}

/* An approver's vote is valid once, with enough assurance, and never for a request that they or
 * their CI user submitted. */
static bool is_valid_vote(const Cs__Config__SigningPolicy *p,
                          const Cs__Common__Principal *submitter, const Cs__Store__RequestRecord *r,
                          size_t at)
{
    const Cs__Store__Vote *v = r->votes[at];
    bool approver = false;
    for (size_t i = 0; i < p->n_approvers; i++)
        approver = approver || strcmp(p->approvers[i]->user_id, v->approver_id) == 0;
    for (size_t i = 0; i < at; i++)
        approver = approver && strcmp(r->votes[i]->approver_id, v->approver_id) != 0;
    const bool denies = v->decision == CS__COMMANDS__DECISION__DECISION_DENY;
    return approver && (denies || v->assurance >= p->min_assurance) &&
           strcmp(v->approver_id, submitter->user_id) != 0 &&
           strcmp(v->approver_id, submitter->responsible_user_id) != 0;
}

enum policy_outcome policy_dry_run(const Cs__Config__SigningPolicy *p,
                                   const Cs__Common__Principal *submitter,
                                   const Cs__Store__RequestRecord *r)
{
    uint32_t approvals = 0;
    if (!may_submit(p, submitter->user_id) ||
        (r->is_hash && (!p->hash_signing_allowed || p->quorum > 0)))
        return POLICY_OUTCOME_REJECTED;
    if (p->quorum == 0)
        return POLICY_OUTCOME_SIGNED;
    for (size_t i = 0; i < r->n_votes; i++) {
        if (!is_valid_vote(p, submitter, r, i))
            continue;
        if (r->votes[i]->decision == CS__COMMANDS__DECISION__DECISION_DENY)
            return POLICY_OUTCOME_DENIED;
        approvals++;
    }
    return approvals >= p->quorum ? POLICY_OUTCOME_SIGNED : POLICY_OUTCOME_WAITING;
}

const char *policy_outcome_name(enum policy_outcome t)
{
    static const char *const names[] = {"nothing", "signed", "denied", "waits", "refused"};
    return names[t];
}
