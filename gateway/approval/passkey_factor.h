/* Adds the passkey assertion to approvals under a signing policy with the assurance `passkey`. The
 * gateway checks only that the approver still has the passkey. The scheduler and keyd verify the
 * assertion.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "invitation.h"

/* The storage for one factor, which must live as long as the decision. */
struct passkey_factor {
    Cs__Commands__PasskeyFactor passkey;
    Cs__Commands__Factor factor;
};

/* Appends the body's "passkey" to the factors of 'm', which has room for it. The caller has checked
 * that the body has the approval code of 'i'. Does nothing if the policy requires no passkey.
 * Returns false after it answered the call, which includes the response that carries the prompt. */
bool passkey_factor_add(struct call *c, const struct invitation *i, struct passkey_factor *storage,
                        Cs__Commands__DecisionSubmitted *m);
/* Returns "ready", "missing" (the approver has no passkey) or "pending" (the policy revision lists
 * none of them yet). Returns NULL if the policy requires no passkey, or the account cannot be read.
 * Needs c->db. */
const char *passkey_factor_status(struct call *c, const struct invitation *i);
