/* Converts between the names and the ids of freeze targets.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* The object of a freeze. 'kind' is key, policy, project, organization or token. */
struct freeze_target {
    const char *kind;
    char target[65]; /* an entity id, or the hex SHA-256 of a key's SubjectPublicKeyInfo */
};

/* Resolves the members "kind" and "target" of the body. The target is an id or a name:
 * "PROJECT/POLICY" for a policy, "USER/NAME" for a token, a slug for a project, and a
 * certificate's slug or the digest for a key. The organization needs no target. On failure it
 * answers the call and returns false. */
bool freeze_target_read(struct call *c, json_t *body, struct freeze_target *out);

/* Returns the target's display name ("PROJECT/POLICY", "USER/NAME" or a slug), valid for the
 * rest of the call. Returns f->target if no entity has that id any more. */
const char *freeze_target_name(struct call *c, const Cs__Config__Freeze *f);

/* Returns a JSON object that maps each key digest to the slugs of the organization's certificates
 * for that key, or NULL without memory. The caller releases it. */
json_t *freeze_certificates_by_key(struct call *c);
