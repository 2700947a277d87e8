/* Displays a signing policy revision, and what it changes, for review before signing.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "base/err.h"

#include "proto/config.pb-c.h"

#include <jansson.h>
#include <stdio.h>

/* Borrowed data for displaying ids. 'names' maps ids to slugs. 'people' comes from CHANGES.json;
 * an e-mail address is shown only if it matches the hash in the revision. If 'people' is NULL,
 * no address is shown. */
struct policy_context {
    const json_t *names;
    const json_t *people;
    const char *certificate; /* description printed after its name; NULL if unknown */
};

/* Prints every field of 'fresh', and changed fields as "old -> new". 'old' is NULL for a new
 * policy. Returns CS_UNSUPPORTED ("policy.unknown_field") if the revision has a field that this
 * program does not know, because an administrator must see everything being signed. */
enum cs_rc policy_show(FILE *to, const Cs__Config__SigningPolicy *old,
                       const Cs__Config__SigningPolicy *fresh, const struct policy_context *c,
                       struct cs_err *err) CS_MUST_CHECK;

/* Appends one field value (from cs_message_json) as policy_show formats it. 'v' is NULL for an
 * unset field. Untrusted text is not escaped. */
enum cs_rc policy_value(const struct policy_context *c, const json_t *v, struct cs_buf *out,
                        struct cs_err *err) CS_MUST_CHECK;
