/* Computes how a changed signing policy would have handled a past request, so that
 * administrators can preview the change. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "proto/config.pb-c.h"
#include "proto/store.pb-c.h"

/* The outcome of a request under a policy. */
enum policy_outcome {
    POLICY_OUTCOME_NONE, /* never reached a decision, for reasons unrelated to the policy */
    POLICY_OUTCOME_SIGNED,
    POLICY_OUTCOME_DENIED,
    POLICY_OUTCOME_WAITING, /* lacks approvals */
    POLICY_OUTCOME_REJECTED /* rejected before any approver is asked */
};

/* Returns the actual outcome of the request. */
enum policy_outcome policy_dry_run_actual(const Cs__Store__RequestRecord *r);
/* Returns the outcome under policy 'p', given the decisions that approvers actually made. */
enum policy_outcome policy_dry_run(const Cs__Config__SigningPolicy *p,
                                   const Cs__Common__Principal *submitter,
                                   const Cs__Store__RequestRecord *r);
/* Returns the outcome's static name in the API. */
const char *policy_outcome_name(enum policy_outcome t);
