/* Builds requests for countersign-digest, the independent verifier. keyd and the worker both use
 * this code, so they send the same requests, derived from the manifest and the authorization.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "evidence/evidence.h"

#include "proto/evidence.pb-c.h"
#include "proto/signer_internal.pb-c.h"

/* The items that the verifier must read: the artifact itself, the files that are signed, and the
 * containers around them. */
struct digest_items {
    Cs__Signer__DigestItem **items;
    size_t n;
    size_t *place; /* per manifest item: its index in 'items', or SIZE_MAX if it is not listed */
};
/* Fills *out from the manifest, allocating in the arena. Fails only with CS_NOMEM. */
enum cs_rc digest_request_items(const Cs__Evidence__Manifest *m,
                                const struct cs_manifest_links *links, struct cs_arena *arena,
                                struct digest_items *out, struct cs_err *err) CS_MUST_CHECK;

/* The signature made so far for one item. Arrays of these are indexed like the authorization's
 * items. */
struct digest_signature {
    struct cs_bytes value_sha256; /* of keyd's signature; empty if there is none yet */
    struct cs_bytes digest;       /* the format digest; empty to use the file's own */
};
/* Fills *out with a "verify" request. It asks whether the artifact contains the signatures in
 * 'made' and no other change. Returns CS_NOMEM, or CS_FATAL if the authorization has no
 * certificate. */
enum cs_rc digest_request_verify(const struct cs_authorized *a, const struct digest_items *items,
                                 const struct digest_signature *made, struct cs_arena *arena,
                                 Cs__Signer__DigestRequest *out, struct cs_err *err) CS_MUST_CHECK;
