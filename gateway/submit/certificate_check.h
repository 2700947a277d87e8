/* Validates a certificate when it is configured and at each submission, so that problems are
 * reported before any inspection or approval.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "admin/config_view.h"
#include "gateway.h"

/* Returns NULL if the new or changed certificate is acceptable, and otherwise the reason, which
 * is static or in *err. A certificate that is already configured is not validated again. */
const char *certificate_check_change(struct call *c, const Cs__Config__Certificate *m,
                                     struct cs_err *err);

/* Returns true if the policy's certificate can sign. Otherwise it answers 400 with the reason
 * and returns false. 'field' names the input that selected the policy. 'hash' is true for a hash
 * request. */
bool certificate_check_submission(struct call *c, const Cs__Config__SigningPolicy *p, bool hash,
                                  const char *field);
