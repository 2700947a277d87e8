/* Blobs that events name; see leaf.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "leaf.h"

#include "base/hex.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/uses.h"
#include "crypto/hash.h"

#include "proto/jobs.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

static size_t name_blob(const char *kind, struct cs_bytes sha256, char out[STATE_BLOB])
{
    char hex[2 * CS_SHA256_SIZE + 1];
    if (sha256.len != CS_SHA256_SIZE)
        return 0;
    cs_hex_encode(sha256.ptr, CS_SHA256_SIZE, hex);
    return cs_strf(out, STATE_BLOB, NULL, "%s/%s", kind, hex) == CS_OK ? 1 : 0;
}

/* Of each job whose uses are announced. What more there are, their jobs' own records name. */
static size_t evidence_of(const ProtobufCMessage *m, char out[LEAF_BLOBS][STATE_BLOB])
{
    struct cs_use use;
    struct cs_bytes last = {0};
    size_t n = 0;
    for (struct cs_uses at = {0}; n < LEAF_BLOBS && cs_uses_next(m, &at, &use);
         last = use.blob_sha256) {
        if (!cs_bytes_eq(use.blob_sha256, last))
            n += name_blob("evidence", use.blob_sha256, out[n]);
    }
    return n;
}

size_t leaf_blobs(const struct cs_record *r, struct cs_arena *a, char out[LEAF_BLOBS][STATE_BLOB])
{
    const struct cs_payload p = cs_envelope_peek(r->value, a);
    const Cs__Results__InspectionCompleted *inspection =
        cs_payload_as(&p, &cs__results__inspection_completed__descriptor, a);
    const ProtobufCMessage *started =
        cs_payload_as(&p, &cs__results__signing_started__descriptor, a);
    const Cs__Jobs__SigningJob *job = cs_payload_as(&p, &cs__jobs__signing_job__descriptor, a);
    const Cs__Results__SigningCompleted *result =
        cs_payload_as(&p, &cs__results__signing_completed__descriptor, a);
    if (result != NULL)
        return name_blob("manifests", cs_field_bytes(&result->signed_files_sha256), out[0]);
    if (inspection != NULL)
        return name_blob("manifests", cs_field_bytes(&inspection->manifest_sha256), out[0]);
    if (started != NULL)
        return evidence_of(started, out);
    if (job == NULL)
        return 0;
    const ProtobufCBinaryData *blob =
        job->shared_evidence_sha256.len > 0 ? &job->shared_evidence_sha256 : &job->evidence_sha256;
    return name_blob("evidence", cs_field_bytes(blob), out[0]);
}

enum cs_rc leaf_keep_evidence(struct store *to, const struct cs_record *r, struct cs_arena *a,
                              struct cs_err *err)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    char target[STATE_BLOB];
    const struct cs_payload p = cs_envelope_peek(r->value, a);
    const Cs__Jobs__SigningJob *job = cs_payload_as(&p, &cs__jobs__signing_job__descriptor, a);
    if (job == NULL || job->evidence.len == 0 || job->shared_evidence_sha256.len > 0)
        return CS_OK;
    const struct cs_bytes evidence = cs_field_bytes(&job->evidence);
    cs_sha256_hex(evidence.ptr, evidence.len, hex);
    CS_TRY(cs_strf(target, sizeof(target), err, "bundles/%s", hex));
    return store_has(to, target) ? CS_OK : store_put_later(to, target, evidence, err);
}
