/* Records actions that no other event covers, such as sign-ins and downloads. Each entry is stored
 * in the table 'activity', and publish.h then sends it to the audit log. Repeated actions are
 * counted instead of listed, within the limits of model/activity.h.
 *
 * These functions never fail their call: an error is written to the service log. They use the
 * call's database connection, which must not be in a transaction, or borrow one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"
#include "model/activity.h"

#include "proto/store.pb-c.h"

struct Cs__Accounts__Account;
struct Cs__Accounts__Session;

/* The payload type of a stored event that is not published yet. No topic accepts this type. */
#define ACTIVITY_PENDING_TYPE "cs.store.PendingActivity"

/* Records an account event. 'subject_id' is the id of the user that it concerns, which also
 * determines the organization. The caller is the actor, if authenticated.
 * 'detail' may be NULL. It is stored in clear forever, so it must be fixed ASCII words of at most
 * 100 bytes, and never text that a user typed. */
void activity_record(struct call *c, enum cs_action action, const char *subject_id,
                     const char *detail);
/* Records the sign-in that opened this session. */
void activity_record_sign_in(struct call *c, const struct Cs__Accounts__Session *session);
/* Records a failed sign-in for 'user_id', or for each account with this e-mail address if 'user_id'
 * is NULL. If both are NULL, no account matches. The address itself is not stored, because it may
 * be a mistyped password. 'factor' names what was wrong, such as "password". A search by address
 * needs c->db. */
void activity_record_failed_sign_in(struct call *c, const char *user_id, const char *address,
                                    const char *organization_id, const char *factor);
/* Records that an invitation has removed the second factors which the account had before. */
void activity_record_factor_reset(struct call *c, const struct Cs__Accounts__Account *before);
/* Records that the caller downloads a file of the request. 'file' is "signed", "unsigned" or
 * "build-settings". */
void activity_record_download(struct call *c, const Cs__Store__RequestRecord *request,
                              const char *file);
