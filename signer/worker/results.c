/* Answers to the scheduler; see results.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "results.h"

#include "base/clock.h"
#include "base/failpoint.h"
#include "base/str.h"
#include "codec/failure.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"

#include "proto/audit.pb-c.h"

#include <string.h>

enum { MAX_QUARANTINED = 40 * 1024 };

enum cs_rc result_begin(struct worker *w, const struct result_of *of, struct ProtobufCMessage *m,
                        unsigned ordinal, struct cs_publishing **out, struct cs_err *err)
{
    Cs__Common__Header *header = cs_message_header(m);
    char cause[2 * CS_UUID_TEXT];
    char event_id[CS_UUID_TEXT];
    CS_TRY(cs_strf(cause, sizeof(cause), err, "%s/%s", of->job_id,
                   cs_publisher_start_id(w->publisher)));
    cs_event_id_derive(cause, m->descriptor->name, ordinal + ((uint64_t)of->attempt << 32),
                       event_id);
    header->event_id = event_id;
    header->aggregate_id = cs_field_text(of->request_id);
    header->cause_event_id = of->job->header->event_id;
    header->traceparent = of->job->header->traceparent;
    const struct cs_publication e = {.topic = "cs.results", .key = of->request_id, .message = m};
    CS_FAILPOINT("signer.result.before_publish");
    return cs_publish_begin(w->publisher, &e, out, err);
}

enum cs_rc result_publish(struct worker *w, const struct result_of *of, struct ProtobufCMessage *m,
                          unsigned ordinal, struct cs_err *err)
{
    struct cs_publishing *under_way = NULL;
    CS_TRY(result_begin(w, of, m, ordinal, &under_way, err));
    const enum cs_rc rc = cs_publish_end(under_way, RESULT_ACK_MS, err);
    CS_FAILPOINT("signer.result.acknowledged");
    return rc;
}

enum cs_rc result_failed(struct worker *w, const struct result_of *of, const struct cs_err *why,
                         struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    struct cs_failure f;
    Cs__Results__InspectionFailed inspection = CS__RESULTS__INSPECTION_FAILED__INIT;
    Cs__Results__SigningFailed signing = CS__RESULTS__SIGNING_FAILED__INIT;
    Cs__Results__KeyFailed key = CS__RESULTS__KEY_FAILED__INIT;
    cs_failure_of(why, "signer.failed", &f);
    if (strcmp(of->job->type->name, "cs.jobs.KeyJob") == 0) {
        key.header = &h;
        key.key_id = cs_field_text(of->request_id);
        key.job_id = cs_field_text(of->job_id);
        key.failure = &f.message;
        CS_TRY(result_publish(w, of, &key.base, 0, err));
        cs_pfx_upload_delete(w->blobs, of->request_id);
        return CS_OK;
    }
    inspection.header = signing.header = &h;
    inspection.request_id = signing.request_id = cs_field_text(of->request_id);
    inspection.job_id = signing.job_id = cs_field_text(of->job_id);
    inspection.failure = signing.failure = &f.message;
    const bool inspecting = strcmp(of->job->type->name, "cs.jobs.InspectionJob") == 0;
    return result_publish(w, of, inspecting ? &inspection.base : &signing.base, 0, err);
}

enum cs_rc result_deferred(struct worker *w, const struct result_of *of, const struct cs_err *why,
                           unsigned ordinal, int64_t retry_at_ms, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    struct cs_failure f;
    Cs__Results__JobDeferred m = CS__RESULTS__JOB_DEFERRED__INIT;
    cs_failure_of(why, "signer.failed", &f);
    m.header = &h;
    m.request_id = cs_field_text(of->request_id);
    m.job_id = cs_field_text(of->job_id);
    m.reason = &f.message;
    m.retry_at_ms = retry_at_ms;
    m.given_back = retry_at_ms == 0;
    m.attempt = of->attempt;
    return result_publish(w, of, &m.base, ordinal, err);
}

enum cs_rc result_quarantine(struct worker *w, const struct job *j, const struct cs_err *why,
                             struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 20);
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    union {
        const uint8_t *in;
        uint8_t *out;
    } value = {.in = j->value.ptr};
    uint8_t sha256[CS_SHA256_SIZE];
    struct cs_bytes bytes;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_sha256(j->value.ptr, j->value.len, sha256);
    m.topic = j->track->topic;
    m.partition = j->track->partition;
    m.offset = j->offset;
    m.reader = w->producer_id;
    m.code = cs_field_text(why->code);
    m.reason = cs_field_text(why->msg);
    m.at_ms = cs_now_ms();
    m.value_sha256 = (ProtobufCBinaryData){.data = sha256, .len = sizeof(sha256)};
    if (j->value.len <= MAX_QUARANTINED)
        m.value = (ProtobufCBinaryData){.data = value.out, .len = j->value.len};
    CS_TRY(cs_message_pack(&m.base, a, &bytes, err));
    const struct cs_publication e = {.topic = "cs.quarantine",
                                     .key = w->producer_id,
                                     .sealed_type = "cs.audit.Quarantined",
                                     .sealed = bytes,
                                     .sealed_partition = 0};
    return cs_publish_wait(w->publisher, &e, RESULT_ACK_MS, err);
}
