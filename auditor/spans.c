/* Keeps the trace spans for the leaves of one commit; see spans.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "spans.h"

#include "base/str.h"
#include "base/trace.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "codec/types.h"

#include "proto/common.pb-c.h"

enum { SPANS = 256 };

static struct cs_span spans[SPANS]; /* used only by the auditor's main thread */
static size_t n_spans;

/* Returns the event's header, or NULL. The signature is not verified, because a trace is not
 * evidence. */
static const Cs__Common__Header *header_of(const struct cs_record *r, struct cs_arena *a)
{
    struct cs_raw_envelope raw;
    ProtobufCMessage *m = NULL;
    if (cs_envelope_parse(r->value, 0, a, &raw, NULL) != CS_OK)
        return NULL;
    const struct cs_event_type *type = cs_event_type_find(raw.type);
    if (type == NULL || cs_message_unpack(type->descriptor, raw.payload, a, &m, NULL) != CS_OK)
        return NULL;
    return cs_message_header(m);
}

void spans_note(const struct cs_record *r, uint64_t leaf, struct cs_arena *a)
{
    if (!cs_tracing() || n_spans == SPANS)
        return;
    const Cs__Common__Header *h = header_of(r, a);
    if (h == NULL || h->traceparent[0] == '\0')
        return;
    struct cs_span *s = &spans[n_spans++];
    *s = cs_span_begin(CS_SPAN_CONSUMER, "leaf", h->traceparent);
    s->number = (int64_t)leaf;
    cs_ignore(cs_strf(s->about, sizeof(s->about), NULL, "%s", h->aggregate_id),
              "a longer id is not a request id");
}

void spans_end(void)
{
    for (size_t i = 0; i < n_spans; i++)
        cs_span_end(&spans[i], NULL);
    n_spans = 0;
}
