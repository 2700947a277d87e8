/* Parses trace context and records spans; see trace.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/trace.h"

#include "base/hex.h"

#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

enum { TRACE_AT = 3, PARENT_AT = 36, FLAGS_AT = 53, SAMPLED = 1 };

static cs_span_sink *sink; /* set before threads start */
static void *sink_ctx;

void cs_trace_to(cs_span_sink *s, void *ctx)
{
    sink = s;
    sink_ctx = ctx;
}

bool cs_tracing(void)
{
    return sink != NULL;
}

/* Returns whether 'p' has n lowercase hexadecimal digits. An ID must not be all zeros. */
static bool valid_hex(const char *p, size_t n, bool id)
{
    bool any = false;
    for (size_t i = 0; i < n; i++) {
        const bool digit = (p[i] >= '0' && p[i] <= '9') || (p[i] >= 'a' && p[i] <= 'f');
        if (!digit)
            return false;
        any = any || p[i] != '0';
    }
    return any || !id;
}

bool cs_traceparent_valid(const char *text)
{
    return strlen(text) == CS_TRACEPARENT - 1 && strncmp(text, "00-", TRACE_AT) == 0 &&
           valid_hex(text + TRACE_AT, CS_TRACE_ID - 1, true) && text[PARENT_AT - 1] == '-' &&
           valid_hex(text + PARENT_AT, CS_SPAN_ID - 1, true) && text[FLAGS_AT - 1] == '-' &&
           valid_hex(text + FLAGS_AT, 2, false);
}

static bool sampled(const char *traceparent)
{
    const char last = traceparent[FLAGS_AT + 1];
    const int value = last <= '9' ? last - '0' : last - 'a' + 10;
    return (value & SAMPLED) != 0;
}

static int64_t now_us(void)
{
    struct timespec t;
    clock_gettime(CLOCK_REALTIME, &t);
    return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

/* Generates an ID without blocking. Tracing is optional, so if no random bytes are available, the
 * span is simply not recorded. */
static bool random_id(char *out, size_t n)
{
    uint8_t bytes[(CS_TRACE_ID - 1) / 2];
    if (getrandom(bytes, n, GRND_NONBLOCK) != (ssize_t)n)
        return false;
    bytes[0] |= 1; /* never all zeros */
    cs_hex_encode(bytes, n, out);
    return true;
}

static struct cs_span new_span(enum cs_span_kind kind, const char *name)
{
    return (struct cs_span){.kind = kind, .name = name, .began_us = now_us(), .number = -1};
}

struct cs_span cs_span_begin(enum cs_span_kind kind, const char *name, const char *traceparent)
{
    struct cs_span s = new_span(kind, name);
    const bool known = traceparent != NULL && cs_traceparent_valid(traceparent);
    if (known)
        memcpy(s.carried, traceparent, CS_TRACEPARENT);
    if (sink == NULL || (known && !sampled(traceparent)) || (!known && kind != CS_SPAN_SERVER) ||
        !random_id(s.id, (CS_SPAN_ID - 1) / 2))
        return s;
    if (known) {
        memcpy(s.trace, traceparent + TRACE_AT, CS_TRACE_ID - 1);
        memcpy(s.parent, traceparent + PARENT_AT, CS_SPAN_ID - 1);
    } else if (!random_id(s.trace, (CS_TRACE_ID - 1) / 2)) {
        s.trace[0] = '\0';
    }
    return s;
}

struct cs_span cs_span_child(const struct cs_span *of, const char *name)
{
    struct cs_span s = new_span(CS_SPAN_INTERNAL, name);
    if (of->trace[0] == '\0' || !random_id(s.id, (CS_SPAN_ID - 1) / 2))
        return s;
    memcpy(s.trace, of->trace, CS_TRACE_ID);
    memcpy(s.parent, of->id, CS_SPAN_ID);
    memcpy(s.about, of->about, CS_SPAN_ABOUT);
    return s;
}

void cs_span_traceparent(const struct cs_span *s, char out[CS_TRACEPARENT])
{
    if (s->trace[0] == '\0')
        memcpy(out, s->carried, CS_TRACEPARENT);
    else
        snprintf(out, CS_TRACEPARENT, "00-%s-%s-01", s->trace, s->id);
}

void cs_span_end(struct cs_span *s, const char *failure)
{
    if (s->trace[0] == '\0' || sink == NULL)
        return;
    s->ended_us = now_us();
    if (s->ended_us < s->began_us)
        s->ended_us = s->began_us; /* the clock was set back */
    sink(sink_ctx, s, failure);
    s->trace[0] = '\0';
}
