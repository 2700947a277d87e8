/* Enforces key ownership (trust/ownership.h) independently of the gateway.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Fails the request if its organization may not use the certificate's key, and sets *allowed to
 * whether the request continues. */
enum cs_rc key_ownership_check_certificate(struct batch *b, struct request *q,
                                           const Cs__Config__Certificate *certificate,
                                           bool *allowed, struct cs_err *err) CS_MUST_CHECK;
/* Does the same for the key that approvers were asked about. An operator may have reassigned it
 * while the request waited. */
enum cs_rc key_ownership_check_authorized(struct batch *b, struct request *q, bool *allowed,
                                          struct cs_err *err) CS_MUST_CHECK;
/* Checks what a key request tells keyd about the organization's keys. Returns CS_DENIED with the
 * reason if the records disagree. */
enum cs_rc key_ownership_check_key_request(struct batch *b, const Cs__Commands__KeyRequested *m,
                                           struct cs_err *err) CS_MUST_CHECK;
