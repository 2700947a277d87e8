/* Submissions whose file comes later: kept in MariaDB until it is there, then sent like any other.
 * Nobody but a gateway makes one. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/commands.pb-c.h"

/* Keeps it for a day; the first one stays. 'db' NULL: CS_RETRY. */
enum cs_rc awaited_put(struct call *c, struct cs_db *db, const Cs__Commands__RequestSubmitted *m,
                       struct cs_err *err) CS_MUST_CHECK;
/* The one of this organisation, in the arena; needs c->db. CS_NOT_FOUND; CS_DENIED
 * ("upload.expired", "upload.canceled", or no gateway wrote it). */
enum cs_rc awaited_get(struct call *c, const char *request_id, Cs__Commands__RequestSubmitted **out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Like awaited_get, for the submitter only. Anyone else gets CS_DENIED without a code, whatever
 * became of the submission. */
enum cs_rc awaited_get_own(struct call *c, const char *request_id,
                           Cs__Commands__RequestSubmitted **out, struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the caller submitted 'm', and uses a token that covers its signing policy. */
bool awaited_is_submitter(struct call *c, const Cs__Commands__RequestSubmitted *m);
/* Nobody waits for its file any longer. */
enum cs_rc awaited_cancel(struct call *c, const char *request_id, struct cs_err *err) CS_MUST_CHECK;
/* Its file is there. */
enum cs_rc awaited_end(struct cs_db *db, const char *request_id, struct cs_err *err) CS_MUST_CHECK;
/* Forgets those whose time was over a week ago, as their submissions are. */
void awaited_sweep(struct cs_db *db);
enum awaited_fate { AWAITED_OPEN, AWAITED_LATE, AWAITED_CANCELED };
/* What became of one that is no request yet. */
enum awaited_fate awaited_fate(struct cs_db *db, const char *request_id, struct cs_arena *a);
