/* Computes how a changed signing policy would have handled a past request, so that
 * administrators can preview the change. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "proto/config.pb-c.h"
#include "proto/store.pb-c.h"

/* The outcome of a request under a policy. */
enum trial {
    TRIAL_NOTHING, /* never reached a decision, for reasons unrelated to the policy */
    TRIAL_SIGNED,
    TRIAL_DENIED,
    TRIAL_WAITS,  /* lacks approvals */
    TRIAL_REFUSED /* rejected before any approver is asked */
};

/* Returns the actual outcome of the request. */
enum trial trial_was(const Cs__Store__RequestRecord *r);
/* Returns the outcome under policy 'p', given the decisions that approvers actually made. */
enum trial trial_would(const Cs__Config__SigningPolicy *p, const Cs__Common__Principal *submitter,
                       const Cs__Store__RequestRecord *r);
/* Returns the outcome's static name in the API. */
const char *trial_name(enum trial t);
