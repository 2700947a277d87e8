/* Describes a certificate's chain and its successor for the API.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/config.pb-c.h"

/* Adds the member 'chain' to the details of the certificate 'm'. Also adds 'successorWarning' if
 * its successor has another subject. */
void certificate_facts_add(struct call *c, const Cs__Config__Certificate *m,
                           struct json_t *details);
