/* Describes the gateway's audit log for the readers in lib/audit.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_verify.h"
#include "gateway.h"

/* Fills *out from the gateway's options. Returns false if log.url is not set. */
static inline bool audit_source_get(const struct gateway *g, struct audit_question *out)
{
    const char *ca_file = cs_option_text(g->options, "log.ca_file");
    *out = (struct audit_question){.log = cs_option_text(g->options, "log.url"),
                                   .ca_file = *ca_file == '\0' ? NULL : ca_file,
                                   .trust_root = cs_option_text(g->options, "trust.root"),
                                   .registry = cs_option_text(g->options, "trust.registry")};
    return out->log[0] != '\0';
}
