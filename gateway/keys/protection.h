/* Reports the protection level of certificates, and rejects configuration changes that leave a
 * signing policy below the minimum of its certificate or key.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin/changes.h"
#include "gateway.h"

#include <jansson.h>

/* The organization's certificates with their minimums. It lives in the call's arena. */
struct protection;

/* Loads the current certificates of the call's organization. Returns NULL without memory. */
const struct protection *protection_load(struct call *c);

/* Returns the level and the effective minimum of a certificate as the API's CertificateProtection.
 * The caller owns the result. Returns NULL if 'all' is NULL, or if the trust registry has no
 * minimum key policy under which the organization could use the key. */
json_t *protection_describe(struct call *c, const struct protection *all,
                            const char *certificate_id);

/* Checks every signing policy of the organization against its certificate and that certificate's
 * successors, as they would be after the changes. A policy that was already below a minimum is
 * accepted as long as the changes do not widen the gap. Returns false after it answered the call
 * with 400 "policy.below_minimum". */
bool protection_check_changes(struct call *c, const struct changes *ch);

/* Returns how many administrators have a key with which they can sign for the organization. */
unsigned protection_enrolled_administrators(struct call *c);
