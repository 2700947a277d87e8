/* Inspection: the artifact goes through the parser child, the manifest comes back.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/failpoint.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/failure.h"
#include "codec/message.h"
#include "content_digests.h"
#include "crypto/hash.h"
#include "evidence/signature_count.h"
#include "inspect/children.h"
#include "inspect/roots.h"
#include "lease_feed.h"
#include "readiness.h"
#include "results.h"

#include "proto/evidence.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <string.h>

enum { INSPECT_TIMEOUT_MS = 600000, BLOB_NAME = 128 };

static enum cs_rc ask_parser(struct hand *h, const Cs__Jobs__InspectionJob *job, int fd, int room,
                             struct cs_bytes *manifest, struct cs_err *err)
{
    struct ProtobufCMessage *m = NULL;
    CS_AUTO_FD roots = -1;
    CS_TRY(roots_now(h->w->roots, &roots, err));
    const struct child_question q = {.path = h->w->parser_path,
                                     .nursery = &h->parsers,
                                     .verb = "inspect",
                                     .in = fd,
                                     .out = roots,
                                     .room = room,
                                     .message = &job->base,
                                     .answer = &cs__signer__inspect_answer__descriptor,
                                     .timeout_ms = INSPECT_TIMEOUT_MS};
    CS_TRY(child_ask(&q, h->arena, &m, err));
    const Cs__Signer__InspectAnswer *answer = (const Cs__Signer__InspectAnswer *)m;
    if (answer->failure != NULL)
        return cs_failure_err(answer->failure, CS_INVALID, err);
    *manifest = cs_bytes(answer->manifest.data, answer->manifest.len);
    return CS_OK;
}

/* The child read hostile bytes: what it says is checked against what the job says. */
static enum cs_rc read_manifest(struct hand *h, const Cs__Jobs__InspectionJob *job,
                                struct cs_bytes bytes, const Cs__Evidence__Manifest **out,
                                struct cs_err *err)
{
    struct ProtobufCMessage *p = NULL;
    CS_TRY(cs_message_unpack(&cs__evidence__manifest__descriptor, bytes, h->arena, &p, err));
    const Cs__Evidence__Manifest *m = (const Cs__Evidence__Manifest *)p;
    const struct cs_bytes want = cs_bytes(job->artifact->sha256.data, job->artifact->sha256.len);
    if (!cs_bytes_eq(want, cs_bytes(m->artifact_sha256.data, m->artifact_sha256.len)) ||
        m->artifact_size != job->artifact->size)
        return cs_err_code(err, CS_INVALID, "artifact.changed",
                           "the artifact in the store does not match the one that was submitted");
    if (strcmp(m->request_id, job->request_id) != 0)
        return cs_err_code(err, CS_INVALID, "parser.limits",
                           "the manifest belongs to another request");
    *out = m;
    return CS_OK;
}

static enum cs_rc publish(struct hand *h, const struct result_of *of,
                          const Cs__Jobs__InspectionJob *job, const Cs__Evidence__Manifest *m,
                          ProtobufCBinaryData manifest_sha256, struct cs_err *err)
{
    Cs__Common__Header header = CS__COMMON__HEADER__INIT;
    Cs__Results__InspectionCompleted r = CS__RESULTS__INSPECTION_COMPLETED__INIT;
    r.header = &header;
    r.request_id = job->request_id;
    r.job_id = job->job_id;
    r.artifact_sha256 = job->artifact->sha256;
    r.artifact_size = job->artifact->size;
    r.manifest_sha256 = manifest_sha256;
    r.items = (uint32_t)m->n_items;
    r.rules = m->rules;
    for (size_t i = 0; i < m->n_items; i++)
        r.to_be_signed += m->items[i]->signing != NULL;
    CS_TRY(cs_manifest_count_signatures(m, h->arena, &r.signatures, err));
    /* The clock may have been set during the inspection, and this event's time is evidence. */
    CS_TRY(lease_feed_check_clock(h->w, err));
    return result_publish(h->w, of, &r.base, 0, err);
}

/* What people approve: the manifest, with the content digests of an archive in it. */
struct found {
    const Cs__Evidence__Manifest *m;
    struct cs_bytes bytes;
};

static enum cs_rc look_into(struct hand *h, const Cs__Jobs__InspectionJob *job, int fd, int room,
                            struct found *out, struct cs_err *err)
{
    CS_TRY(ask_parser(h, job, fd, room, &out->bytes, err));
    CS_TRY(read_manifest(h, job, out->bytes, &out->m, err));
    if (out->m->rules == 0)
        return CS_OK;
    const struct digest_program by = {h->w->digest_path, &h->digests};
    CS_TRY(content_digests_add(&by, fd, room, out->m, h->arena, err));
    return cs_message_pack(&out->m->base, h->arena, &out->bytes, err);
}

/* A certificate for another key, or for one that is not in the token, would be found out after
 * people approved: so the job waits here, and says why. A token that is away or refuses its PIN
 * keeps nobody from approving meanwhile. */
static enum cs_rc check_key(const struct hand *h, const Cs__Jobs__InspectionJob *job,
                            struct cs_err *err)
{
    struct cs_err why = {0};
    const struct keyd_question q = {
        .request_id = job->request_id,
        .job_id = job->job_id,
        .organization_id = job->organization_id,
        .label = job->key_label,
        .spki_sha256 = cs_bytes(job->key_spki_sha256.data, job->key_spki_sha256.len)};
    if (!CS_GUARD("signer-inspection-key") || job->key_label[0] == '\0' ||
        keyd_client_look(h->w->keyd, &q, &why) == CS_OK)
        return CS_OK;
    readiness_report_key(h->w->missing, q.organization_id, q.label, q.spki_sha256, &why);
    if (strcmp(why.code, "keyd.other_key") != 0 && strcmp(why.code, "keys.not_found") != 0)
        return CS_OK;
    *err = why;
    return why.rc;
}

enum cs_rc inspect_run(struct hand *h, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Jobs__InspectionJob *job = (const Cs__Jobs__InspectionJob *)e->message;
    const struct result_of of = {.job = e, .request_id = job->request_id, .job_id = job->job_id};
    struct found found = {0};
    uint8_t sha256[CS_SHA256_SIZE];
    char hex[2 * CS_SHA256_SIZE + 1];
    char name[BLOB_NAME];
    CS_AUTO_FD fd = -1;
    struct cs_blob_draft room = {.fd = -1};
    uint64_t size = 0;
    if (job->artifact == NULL)
        return cs_err_code(err, CS_INVALID, "job.artifact", "the job names no artifact");
    CS_TRY(check_key(h, job, err));
    CS_TRY(worker_open_artifact(h->w, job->artifact->blob, &fd, &size, err));
    CS_TRY(cs_blob_begin(h->w->blobs, &room, err));
    const enum cs_rc rc = look_into(h, job, fd, room.fd, &found, err);
    cs_blob_abort(&room);
    CS_TRY(rc);
    cs_sha256(found.bytes.ptr, found.bytes.len, sha256);
    cs_hex_encode(sha256, sizeof(sha256), hex);
    CS_TRY(cs_strf(name, sizeof(name), err, "manifests/%s", hex));
    CS_TRY(cs_blob_put(h->w->blobs, name, found.bytes, NULL, err));
    CS_FAILPOINT("signer.manifest.stored");
    const ProtobufCBinaryData digest = {.data = sha256, .len = sizeof(sha256)};
    return publish(h, &of, job, found.m, digest, err);
}
