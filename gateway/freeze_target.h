/* What a call wants to freeze: names to ids.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

struct freeze_target {
    const char *kind;
    char target[65]; /* entity id; of a key, SHA-256 of its SubjectPublicKeyInfo in hexadecimal */
};

/* Reads "kind" and "target" of the body: ids, or slugs ("PROJECT/POLICY" for a policy, "USER/NAME"
 * for a token, a certificate's slug or the digest for a key; none for the organisation). False
 * after it answered. */
bool freeze_target_read(struct call *c, json_t *body, struct freeze_target *out);

/* The same backwards, for people: "PROJECT/POLICY", "USER/NAME", a slug; the target itself when
 * nothing has that id any more. In the call's arena. */
const char *freeze_target_name(struct call *c, const Cs__Config__Freeze *f);

/* Returns a JSON object that maps each key digest to the slugs of the organization's certificates
 * for that key, or NULL without memory. The caller releases it. */
json_t *freeze_certificates_by_key(struct call *c);
