/* Signing: evidence, then level by level what sign_level.c and assemble.c do.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sign.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "base/trace.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "lease_feed.h"
#include "readiness.h"

#include "proto/signer_internal.pb-c.h"

#include <string.h>

enum { BLOB_NAME = 160, MAX_BLOB = 32 << 20 };

/* A blob that is named by its digest, in the arena. */
static enum cs_rc get_named(struct hand *h, const char *folder, const ProtobufCBinaryData *sha256,
                            struct cs_bytes *out, struct cs_err *err)
{
    CS_AUTO_BUF b = CS_BUF_INIT(MAX_BLOB);
    char name[BLOB_NAME];
    char hex[2 * CS_SHA256_SIZE + 1];
    uint8_t have[CS_SHA256_SIZE];
    if (sha256->len != CS_SHA256_SIZE)
        return cs_err_code(err, CS_INVALID, "job.digest",
                           "the job's %s digest has an invalid length of %zu bytes", folder,
                           sha256->len);
    cs_hex_encode(sha256->data, CS_SHA256_SIZE, hex);
    CS_TRY(cs_strf(name, sizeof(name), err, "%s/%s", folder, hex));
    const enum cs_rc rc = cs_blob_get(h->w->blobs, name, &b, err);
    if (rc == CS_NOT_FOUND)
        return cs_err_code(err, CS_DENIED, "evidence.missing",
                           "%s is missing from the artifact store", name);
    CS_TRY(rc);
    cs_sha256(b.ptr, b.len, have);
    if (memcmp(have, sha256->data, sizeof(have)) != 0)
        return cs_err_code(err, CS_DENIED, "evidence.changed",
                           "%s in the artifact store was modified", name);
    const void *copy = cs_arena_memdup(h->arena, b.ptr, b.len);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = cs_bytes(copy, b.len);
    return CS_OK;
}

size_t sign_carried(const Cs__Jobs__SigningJob *job)
{
    return job->shared_evidence_sha256.len > 0 ? job->evidence.len : 0;
}

enum cs_rc sign_evidence(struct hand *h, const Cs__Jobs__SigningJob *job, struct cs_bytes *shared,
                         struct cs_bytes *out, struct cs_err *err)
{
    const struct cs_bytes own = cs_field_bytes(&job->evidence);
    if (own.len == 0)
        return get_named(h, "evidence", &job->evidence_sha256, out, err);
    if (sign_carried(job) == 0) {
        *out = own;
        return CS_OK;
    }
    if (shared->ptr == NULL)
        CS_TRY(get_named(h, "evidence", &job->shared_evidence_sha256, shared, err));
    uint8_t *all = cs_arena_alloc(h->arena, own.len + shared->len);
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    memcpy(mempcpy(all, own.ptr, own.len), shared->ptr, shared->len);
    *out = cs_bytes(all, own.len + shared->len);
    return CS_OK;
}

/* The bundle may carry the manifest, or name it in the inspection's event. */
static enum cs_rc get_manifest(struct signing *s, struct cs_err *err)
{
    struct ProtobufCMessage *m = NULL;
    struct cs_event inspection;
    CS_TRY(cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, s->bundle, s->h->arena, &m,
                             err));
    const Cs__Evidence__EvidenceBundle *b = (const Cs__Evidence__EvidenceBundle *)m;
    if (b->inspection.len == 0)
        return CS_OK; /* a hash request has none */
    if (b->manifest.len > 0) {
        s->manifest = cs_bytes(b->manifest.data, b->manifest.len);
        return CS_OK;
    }
    CS_TRY(cs_open(s->h->opener, cs_bytes(b->inspection.data, b->inspection.len), NULL, -1,
                   s->h->arena, &inspection, err));
    if (strcmp(inspection.type->name, "cs.results.InspectionCompleted") != 0)
        return cs_err_code(err, CS_DENIED, "evidence.inspection",
                           "expected an InspectionCompleted event, but found %s",
                           inspection.type->name);
    return get_named(
        s->h, "manifests",
        &((const Cs__Results__InspectionCompleted *)inspection.message)->manifest_sha256,
        &s->manifest, err);
}

static bool same_artifact(const Cs__Common__Artifact *a, const Cs__Common__Artifact *b)
{
    if (a == NULL || b == NULL)
        return a == b;
    return a->size == b->size && strcmp(a->file_name, b->file_name) == 0 &&
           strcmp(a->blob, b->blob) == 0 &&
           cs_bytes_eq(cs_bytes(a->sha256.data, a->sha256.len),
                       cs_bytes(b->sha256.data, b->sha256.len));
}

/* The job says nothing that its evidence does not say: names of blobs come from it. */
static enum cs_rc check_job(const struct signing *s, struct cs_err *err)
{
    const Cs__Jobs__SigningJob *job = s->job;
    char only[CS_UUID_TEXT];
    cs_authorized_job_id(s->authorized, only);
    if (CS_GUARD("signer-job") &&
        (strcmp(job->job_id, only) != 0 ||
         strcmp(job->header->aggregate_id, job->request_id) != 0 ||
         strcmp(job->organization_id, cs_authorized_organization_id(s->authorized)) != 0 ||
         !cs_bytes_eq(cs_bytes(job->authorization_sha256.data, job->authorization_sha256.len),
                      cs_authorized_body_sha256(s->authorized)) ||
         job->signing_time_ms != cs_authorized_signing_time_ms(s->authorized) ||
         !same_artifact(job->artifact, cs_authorized_artifact(s->authorized))))
        return cs_err_code(err, CS_DENIED, "job.evidence",
                           "the job's ID, organization, artifact, authorization or deadline does "
                           "not match its evidence");
    return CS_OK;
}

static enum cs_rc load(struct signing *s, struct cs_err *err)
{
    const Cs__Jobs__SigningJob *job = s->job;
    uint64_t size = 0;
    cs_reloader_poll_now(s->h->w->live);
    CS_AUTO(cs_trust) trust = cs_reloader_trust(s->h->w->live);
    CS_TRY(sign_evidence(s->h, job, &(struct cs_bytes){0}, &s->bundle, err));
    CS_TRY(get_manifest(s, err));
    const int64_t told_ms = lease_feed_now_ms(s->h->w);
    const struct cs_evidence_question q = {.bundle = s->bundle,
                                           .manifest = s->manifest,
                                           .pool = s->h->w->pool,
                                           .request_id = job->request_id,
                                           .now_ms = told_ms != 0 ? told_ms : cs_now_ms()};
    const enum cs_rc rc = cs_evidence_verify(s->h->opener, trust, &q, &s->authorized, err);
    if (rc != CS_OK) {
        CS_TRY(cs_reloader_retry_if_newer(s->h->w->live, trust, err));
        return rc;
    }
    CS_TRY(check_job(s, err));
    if (cs_authorized_hash(s->authorized) != NULL)
        return CS_OK;
    return worker_open_artifact(s->h->w, job->artifact->blob, &s->artifact, &size, err);
}

static enum cs_rc sign_levels(struct signing *s, struct cs_err *err)
{
    const unsigned levels = cs_authorized_levels(s->authorized);
    s->n = cs_authorized_items(s->authorized, &s->items);
    if (s->n == 0) /* the request only verifies, which the inspection has done */
        return CS_OK;
    s->made = cs_arena_alloc(s->h->arena, s->n * sizeof(*s->made));
    s->envelopes = cs_arena_alloc(s->h->arena, s->n * sizeof(*s->envelopes));
    if (s->made == NULL || s->envelopes == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for %zu signatures", s->n);
    for (unsigned level = 0; level < levels; level++) {
        CS_TRY(made_level(s, level, err));
        if (s->artifact >= 0)
            CS_TRY(assemble_level(s, level, err));
    }
    return CS_OK;
}

static enum cs_rc run(struct signing *s, struct cs_err *err)
{
    Cs__Common__Header header = CS__COMMON__HEADER__INIT;
    Cs__Common__Artifact artifact = CS__COMMON__ARTIFACT__INIT;
    Cs__Results__SigningCompleted m = CS__RESULTS__SIGNING_COMPLETED__INIT;
    CS_TRY(load(s, err));
    CS_TRY(sign_levels(s, err));
    m.header = &header;
    m.request_id = s->job->request_id;
    m.job_id = s->job->job_id;
    if (cs_authorized_hash(s->authorized) != NULL) {
        m.signature = cs_field_data(s->made[0].value);
    } else {
        CS_TRY(assemble_end(s, &artifact, err));
        m.signed_artifact = &artifact;
        CS_TRY(signed_files_store(s, &m, err));
        m.verified_only = s->n == 0;
        m.timestamp_authority = cs_arena_strdup(s->h->arena, s->authority);
        m.timestamp_ms = s->timestamp_ms;
        if (m.timestamp_authority == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    CS_TRY(result_publish(s->h->w, &s->of, &m.base, 0, err));
    assemble_forget(s);
    return CS_OK;
}

enum cs_rc sign_run(struct hand *h, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Jobs__SigningJob *job = (const Cs__Jobs__SigningJob *)e->message;
    struct signing s = {.lock = PTHREAD_MUTEX_INITIALIZER,
                        .h = h,
                        .job = job,
                        .of = {.job = e,
                               .request_id = job->request_id,
                               .job_id = job->job_id,
                               .attempt = job->attempt},
                        .artifact = -1,
                        .current = -1,
                        .authority = ""};
    if (strcmp(job->pool, h->w->pool) != 0 || !cs_uuid_valid(job->job_id))
        return cs_err_code(err, CS_INVALID, "job.pool",
                           "a job for signer pool '%.60s' was sent to pool '%s'", job->pool,
                           h->w->pool);
    const enum cs_rc rc = run(&s, err);
    if (s.drafted)
        cs_blob_abort(&s.draft);
    cs_close_fd(&s.artifact);
    cs_close_fd(&s.current);
    cs_authorized_free(s.authorized);
    return rc;
}
