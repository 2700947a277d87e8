/* Enforces key ownership (trust/ownership.h) for certificates, submissions and key requests.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin/changes.h"

struct Cs__Commands__KeyRequested;

/* Checks each certificate among the changes whose key, label or pool is new, and attaches keyd's
 * creation record to its revision. The call must hold a database connection. Returns false after
 * it answered the call. */
bool key_ownership_check_changes(struct call *c, struct changes *ch);

/* Returns CS_DENIED with the reason if the certificate may not use its key. Otherwise it sets
 * *alert to the text for administrators, or to NULL. Without the database it checks the registry
 * alone; the scheduler checks the rest later. */
enum cs_rc key_ownership_check_certificate(struct call *c, const Cs__Config__Certificate *m,
                                           const char **alert, struct cs_err *err) CS_MUST_CHECK;

/* Adds to a key request what keyd must know about the organization's keys with that label. The call
 * must hold a database connection. Returns CS_DENIED if the pool is closed to the organization. */
enum cs_rc key_ownership_fill_request(struct call *c, struct Cs__Commands__KeyRequested *m,
                                      struct cs_err *err) CS_MUST_CHECK;
