/* Checks that a request's certificate can be used for signing.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Checks the certificate and the ownership of its key before approval begins. Sets *out to false
 * after it failed the request. */
enum cs_rc certificate_signs(struct batch *b, struct request *q,
                             const Cs__Config__Certificate *certificate, bool *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Checks again that the certificate is not revoked and that the organization owns the key. Sets
 * *out to false after it failed the request. */
enum cs_rc certificate_check_again(struct batch *b, struct request *q, bool *out,
                                   struct cs_err *err) CS_MUST_CHECK;
