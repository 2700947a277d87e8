/* Copies a user's passkeys from their account into the configuration, where the scheduler, keyd and
 * the audit can read them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/accounts.pb-c.h"

/* Writes a revision of the user, and of each policy with the assurance `passkey` that the user
 * approves for. Revisions that need administrators' signatures become a draft. It does nothing if
 * the user's revision is current. A failure is only logged, and the user's next sign-in repeats the
 * attempt. Needs c->db, and releases it before it waits for Kafka. */
void passkey_publish(struct call *c, const Cs__Accounts__Account *account);
