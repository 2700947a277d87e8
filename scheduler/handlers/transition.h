/* Changes the state of a request, and cleans up after a request that ends.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* What the clock or a free place makes of one request, by itself: 'step', unless an earlier try of
 * this batch found that it cannot be done; then the request fails and says why. */
typedef enum cs_rc batch_stepper(struct batch *b, struct request *q, struct cs_err *err);
enum cs_rc batch_step(struct batch *b, const char *request_id, batch_stepper *step,
                      struct cs_err *err) CS_MUST_CHECK;

/* Moves the request if the table allows it and tells everybody; CS_INVALID when it does not. */
enum cs_rc batch_transition(struct batch *b, struct request *q, enum machine_event event,
                            struct cs_err *err) CS_MUST_CHECK;
/* The same for the ways to fail: keeps code and message for people. */
enum cs_rc batch_end(struct batch *b, struct request *q, enum machine_event event, const char *code,
                     const char *message, struct cs_err *err) CS_MUST_CHECK;
/* FAILED, as a signer put it: code, message and details. *why is of this batch. */
enum cs_rc batch_fail(struct batch *b, struct request *q, const Cs__Common__Failure *why,
                      struct cs_err *err) CS_MUST_CHECK;

/* Closes an open invitation with the given state, and emits InvitationVoided with the reason. It
 * does nothing if the invitation is already closed. */
enum cs_rc invitation_close(struct batch *b, struct request *q, Cs__Store__Invitation *inv,
                            const char *state, const char *reason,
                            struct cs_err *err) CS_MUST_CHECK;
