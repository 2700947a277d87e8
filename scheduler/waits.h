/* Requests that a signer gave back because something is missing: a key, the right PIN, a timestamp
 * authority. They hold no place. Those of one policy that miss the same thing wait together: one of
 * them is tried again now and then, and when it got through, all are free.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "batch.h"

/* Whether the database has the tables: one that was not migrated yet (002_waits.sql) has not. Then
 * jobs stay with their signers and keep their places, as before. */
bool waits_ready(struct batch *b);
/* The signer gave its job back, and says why. The caller moves the request. */
enum cs_rc waits_begin(struct batch *b, struct request *q, const Cs__Common__Failure *why,
                       struct cs_err *err) CS_MUST_CHECK;
/* A signer did its job: whoever waited with it waits no longer. */
enum cs_rc waits_passed(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* It ends without an answer (canceled, expired): another one is tried. */
enum cs_rc waits_left(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
/* Of a request whose record cannot even be read. */
enum cs_rc waits_forget(struct batch *b, const char *request_id, struct cs_err *err) CS_MUST_CHECK;
/* Something was corrected: one of each is tried at once. 'pool' NULL: of every pool. */
enum cs_rc waits_retry(struct batch *b, const char *pool, struct cs_err *err) CS_MUST_CHECK;
/* Handles new records on cs.config. It checks the frozen groups again and retries the groups whose
 * policy has changed. After a change of the trust registry it retries every group. */
enum cs_rc waits_config_changed(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* Those that are free go on, and one of each that is due is tried again. */
enum cs_rc waits_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
