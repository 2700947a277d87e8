/* Presents signing policies as PKCS #11 objects. Each policy has a private key, a public key and
 * a certificate, and its issuers' certificates are objects too.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <jansson.h>
#include <p11-kit/pkcs11.h>

/* A set of objects, and one object. Both are immutable. */
struct objects;
struct object;

/* The data needed to sign with a private key. It is borrowed from the set of objects. */
struct key {
    const char *label; /* project/policy */
    const char *policy_id;
    CK_KEY_TYPE type;
    struct cs_bytes public_key; /* SubjectPublicKeyInfo */
};

/* Builds the objects from the response of MySigningPolicies, with handles counting up from
 * 'first'. Returns CS_DENIED if the response is malformed. */
enum cs_rc objects_new(const json_t *answer, CK_OBJECT_HANDLE first, struct objects **out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Frees the set and all its objects. Accepts NULL. */
void objects_free(struct objects *all);
/* Returns the handle that follows the last object's. */
CK_OBJECT_HANDLE objects_end(const struct objects *all);
/* Returns the object with this handle, or NULL. 'all' may be NULL. */
const struct object *objects_get(const struct objects *all, CK_OBJECT_HANDLE handle);
/* Appends to 'handles' the handle of each object that has all 'n' attributes. Labels and the ids
 * of policies match in any letter case. */
enum cs_rc objects_find(const struct objects *all, const CK_ATTRIBUTE *wanted, size_t n,
                        struct cs_buf *handles, struct cs_err *err) CS_MUST_CHECK;
/* Writes the keys' labels as a comma-separated list for messages, truncated to fit. */
void objects_labels(const struct objects *all, char *out, size_t size);

/* Reads one attribute, following the rules of C_GetAttributeValue. */
CK_RV object_read(const struct object *o, CK_ATTRIBUTE *attribute);
/* Returns the signing data of a private key, or NULL if 'o' is NULL or another kind of object. */
const struct key *object_key(const struct object *o);
