/* Propagates a request's trace context (W3C Trace Context, traceparent version 00) and records
 * spans for the work done on it. Without a sink, no spans are recorded, but the context is still
 * propagated. Any thread may create spans.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stdint.h>

/* Buffer sizes, including the terminating NUL. */
enum { CS_TRACEPARENT = 56, CS_TRACE_ID = 33, CS_SPAN_ID = 17, CS_SPAN_ABOUT = 40 };

/* The kinds of span, with their OpenTelemetry values. */
enum cs_span_kind { CS_SPAN_INTERNAL = 1, CS_SPAN_SERVER = 2, CS_SPAN_CONSUMER = 5 };

/* A timed operation. It owns its strings, except for 'name', which must be a constant. */
struct cs_span {
    char trace[CS_TRACE_ID]; /* "" if the span is not recorded */
    char id[CS_SPAN_ID];
    char parent[CS_SPAN_ID];      /* "" for the root span of a trace */
    char about[CS_SPAN_ABOUT];    /* ID of the signing request; may be "" */
    char carried[CS_TRACEPARENT]; /* the incoming traceparent, if it was well-formed */
    const char *name;
    enum cs_span_kind kind;
    int64_t began_us; /* since the Unix epoch */
    int64_t ended_us;
    int64_t number; /* a related number, such as a leaf index or an offset; -1 if none */
};

/* Returns whether 'text' is version-traceid-parentid-flags in lowercase hexadecimal, with nonzero
 * IDs. */
bool cs_traceparent_valid(const char *text);

/* Begins a span as a child of 'traceparent'. If that is NULL, "" or malformed, a server span starts
 * a new trace and other kinds are not recorded. A span is also not recorded if the traceparent's
 * sampled flag is clear. */
struct cs_span cs_span_begin(enum cs_span_kind kind, const char *name, const char *traceparent);
/* Begins an internal span as a child of 'of'. It is recorded only if 'of' is. */
struct cs_span cs_span_child(const struct cs_span *of, const char *name);
/* Writes the traceparent for messages that the span causes, with the span as their parent. If the
 * span is not recorded, writes its incoming traceparent, or "". */
void cs_span_traceparent(const struct cs_span *s, char out[CS_TRACEPARENT]);
/* Ends the span and passes it to the sink. 'failure' is an error code such as "tsa.unreachable", or
 * NULL for success. Ending a span again does nothing. */
void cs_span_end(struct cs_span *s, const char *failure);

/* Receives each ended span. It must not block or fail. */
typedef void cs_span_sink(void *ctx, const struct cs_span *s, const char *failure);
/* Sets the sink, or disables recording if 'sink' is NULL. Call it before starting threads. */
void cs_trace_to(cs_span_sink *sink, void *ctx);
/* Returns whether a sink is set, so that callers can skip work that only spans need. */
bool cs_tracing(void);
