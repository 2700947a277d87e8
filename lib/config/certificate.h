/* Validates a configured certificate. The checks run when the certificate is configured, when a
 * signing request is submitted for it, and before approvers are invited.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/chain.h"

struct Cs__Config__Certificate;

enum { CS_REVOCATION_REASON = 200 }; /* maximum length in characters */

/* Checks that 'c' can sign at 'at_ms'. Returns CS_INVALID ("certificate.revoked") if its CA has
 * revoked it, and otherwise the result of cs_chain_check. 'memory' may be NULL; it caches valid
 * chains so that they are not verified again. */
enum cs_rc cs_certificate_check(const struct Cs__Config__Certificate *c, int64_t at_ms,
                                struct cs_chain_memory *memory, struct cs_err *err) CS_MUST_CHECK;
/* Applies cs_chain_accept to the chain of 'c', for a certificate that is being configured. */
enum cs_rc cs_certificate_accept(const struct Cs__Config__Certificate *c, int64_t at_ms,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_INVALID ("certificate.revoked"), with the time and the reason, if 'c' is revoked. */
enum cs_rc cs_certificate_standing(const struct Cs__Config__Certificate *c,
                                   struct cs_err *err) CS_MUST_CHECK;
/* Returns true if 'err' reports a revoked, expired or not yet valid certificate. Only these
 * errors also prevent hash signing; see cs_chain_out_of_time. */
bool cs_certificate_ended(const struct cs_err *err);
/* Validates the revocation fields of 'c'. 'before' is the previous revision, or NULL. Returns
 * CS_INVALID with "revocation.time", "revocation.reason" or "revocation.chain". The last one
 * means that a revoked certificate cannot be replaced in place, because everything that it
 * signed must stay marked. */
enum cs_rc cs_certificate_revocation(const struct Cs__Config__Certificate *before,
                                     const struct Cs__Config__Certificate *c, int64_t now_ms,
                                     struct cs_err *err) CS_MUST_CHECK;
/* Returns true if 'before', which may be NULL, has the same certificate for the same key as 'c'.
 * Such a certificate does not block the rest of a configuration file, even if it has become
 * invalid since. */
bool cs_certificate_same(const struct Cs__Config__Certificate *before,
                         const struct Cs__Config__Certificate *c);
