/* Finds the signing scopes that are in use, for the organizations whose restrictions do not fit
 * into a lease. The database only selects which scopes a lease mentions. It cannot make a lease
 * allow a scope. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "lease_contents.h"

#include "proto/store.pb-c.h"

/* Derives the scope of an authorized request from the envelopes that keyd also reads. Returns
 * CS_INVALID if the record lacks them. */
enum cs_rc lease_scope_of_request(const Cs__Store__RequestRecord *r, struct cs_arena *a,
                                  struct cs_scope *out, struct cs_err *err) CS_MUST_CHECK;

/* Adds the scopes of requests that are being signed to 'contents'. If there are many requests, it
 * reads a random sample in which the organizations take turns. It sends no query while every
 * organization is listed in full. Returns the database's errors. */
enum cs_rc lease_scopes_collect(struct cs_db *db, struct lease_contents *contents,
                                struct cs_err *err) CS_MUST_CHECK;
