/* What the worker says on cs.results and cs.quarantine. Each call waits for the acknowledgement.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker_context.h"

#include "proto/results.pb-c.h"

/* Who and what an answer is about; borrowed. */
struct result_of {
    const struct cs_event *job;
    const char *request_id;
    const char *job_id;
    unsigned attempt; /* the scheduler's count: each may have an answer of its own */
    bool returnable;  /* the scheduler takes it back */
};

/* Fills m's header (its first field, which is there), request and job id are the caller's;
 * publishes. 'ordinal' tells apart several events of one type for one job in this boot. CS_RETRY in
 * doubt. */
enum cs_rc result_publish(struct worker *w, const struct result_of *of, struct ProtobufCMessage *m,
                          unsigned ordinal, struct cs_err *err) CS_MUST_CHECK;

/* The same without waiting: the caller ends *out with cs_publish_end. */
enum cs_rc result_begin(struct worker *w, const struct result_of *of, struct ProtobufCMessage *m,
                        unsigned ordinal, struct cs_publishing **out,
                        struct cs_err *err) CS_MUST_CHECK;
enum { RESULT_ACK_MS = 15000 };

/* InspectionFailed, SigningFailed or KeyFailed, by the job's type. */
enum cs_rc result_failed(struct worker *w, const struct result_of *of, const struct cs_err *why,
                         struct cs_err *err) CS_MUST_CHECK;
/* JobDeferred. 'retry_at_ms' 0: given back, the scheduler sends it again. */
enum cs_rc result_deferred(struct worker *w, const struct result_of *of, const struct cs_err *why,
                           unsigned ordinal, int64_t retry_at_ms, struct cs_err *err) CS_MUST_CHECK;
/* cs.quarantine. */
enum cs_rc result_quarantine(struct worker *w, const struct job *j, const struct cs_err *why,
                             struct cs_err *err) CS_MUST_CHECK;
