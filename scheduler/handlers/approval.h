/* Takes a request through inspection and approval to its authorization.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Starts the inspection of the request's artifact. */
enum cs_rc approval_inspect(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Starts the approval of the request, or authorizes it if its policy needs no approval. */
enum cs_rc approval_begin(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Authorizes a request that has all the approvals that it needs. */
enum cs_rc approval_authorize(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Whether that user was disabled, or forgotten: such a one is asked nothing and decides nothing. */
enum cs_rc approval_is_gone(struct batch *b, const char *user_id, bool *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Sends the invitations of an approver again under a new secret. */
enum cs_rc approval_want(struct batch *b, struct request *q, const char *approver_id,
                         unsigned generation, struct cs_err *err) CS_MUST_CHECK;
/* Asks the notifier once more for invitations that it never made; of two only one is taken. */
enum cs_rc approval_want_missing(struct batch *b, struct request *q,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Starts a new inspection for a request whose inspection had to wait. */
enum cs_rc approval_again(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Sends the request's inspection job again under the same job ID. */
enum cs_rc approval_repeat(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
