/* The signing policies as objects: private key, public key, certificate and its issuers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <jansson.h>
#include <p11-kit/pkcs11.h>

/* They never change once they are made. */
struct objects;
struct object;

/* What signing needs of a private key; borrowed from its objects. */
struct key {
    const char *label; /* project/policy */
    const char *policy_id;
    CK_KEY_TYPE type;
    struct cs_bytes public_key; /* SubjectPublicKeyInfo */
};

/* From the answer of MySigningPolicies; handles count up from 'first'. CS_DENIED: no such answer.
 */
enum cs_rc objects_new(const json_t *answer, CK_OBJECT_HANDLE first, struct objects **out,
                       struct cs_err *err) CS_MUST_CHECK;
void objects_free(struct objects *all);
/* The handle after the last one. */
CK_OBJECT_HANDLE objects_end(const struct objects *all);
/* NULL when there is none; 'all' may be NULL. */
const struct object *objects_get(const struct objects *all, CK_OBJECT_HANDLE handle);
/* Appends the handles of those that have all these attributes; label and id in any case. */
enum cs_rc objects_find(const struct objects *all, const CK_ATTRIBUTE *wanted, size_t n,
                        struct cs_buf *handles, struct cs_err *err) CS_MUST_CHECK;
/* The labels of the keys for people, as many as fit. */
void objects_labels(const struct objects *all, char *out, size_t size);

/* One attribute, by the rules of C_GetAttributeValue. */
CK_RV object_read(const struct object *o, CK_ATTRIBUTE *attribute);
/* NULL for what is no private key. */
const struct key *object_key(const struct object *o);
