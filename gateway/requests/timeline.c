/* Handles GET SigningRequests/{id}/Timeline, the history of a request in order. Each entry comes
 * from a signed event that the audit log keeps.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/log_positions.h"
#include "audit_leaves.h"
#include "base/hex.h"
#include "base/log.h"
#include "codec/envelope.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "requests.h"
#include "users/user_names.h"

#include "proto/evidence.pb-c.h"

#include <string.h>

enum { MAX_EVIDENCE = 4 << 20 };

struct timeline {
    struct call *c;
    json_t *lines;
    struct audit_leaf *logged;
    size_t n_logged;
    struct log_position inspection; /* searched only if the record no longer has it */
};

/* One timeline entry and the event that it comes from. */
struct timeline_entry {
    int64_t at_ms; /* 0 if the step did not happen */
    const char *event_id;
    bool end;       /* the final state, whose event is matched by content */
    const char *by; /* the acting user, or NULL */
    const Cs__Common__SealedText *comment;
};

static void put_leaf(const struct timeline *s, json_t *j, const struct timeline_entry *h)
{
    for (size_t i = 0; i < s->n_logged; i++) {
        const struct audit_leaf *e = &s->logged[i];
        if (!(h->end && e->end) && (h->event_id == NULL || strcmp(e->event_id, h->event_id) != 0))
            continue;
        json_object_set_new(j, "logIndex", json_integer((json_int_t)e->leaf));
        return;
    }
}

static void add_entry(struct timeline *s, const char *what, const struct timeline_entry *h)
{
    if (h->at_ms == 0)
        return;
    json_t *j = json_pack("{s:o,s:s}", "at", answer_time(h->at_ms), "what", what);
    if (h->by != NULL && h->by[0] != '\0')
        json_object_set_new(j, "by", user_names_json(s->c, h->by));
    answer_set(j, "comment", user_names_decrypt(s->c, h->comment));
    put_leaf(s, j, h);
    json_array_append_new(s->lines, j);
}

/* Returns the time and id of the event in a stored envelope. */
static struct timeline_entry event_of(struct call *c, const ProtobufCBinaryData *envelope)
{
    const Cs__Common__Header *h =
        envelope->len == 0 ? NULL : cs_envelope_header(cs_field_bytes(envelope), c->a);
    struct timeline_entry out = {.at_ms = 0};
    if (h != NULL) {
        out.at_ms = h->occurred_at_ms;
        out.event_id = h->event_id;
    }
    return out;
}

/* Loads the evidence bundle, which keeps the envelopes that a finished record drops. Returns
 * NULL if there is none. */
static const Cs__Evidence__EvidenceBundle *evidence_of(struct call *c,
                                                       const Cs__Store__RequestRecord *r)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_EVIDENCE);
    ProtobufCMessage *m = NULL;
    char hex[2 * CS_SHA256_SIZE + 1];
    if (r->evidence_sha256.len != CS_SHA256_SIZE)
        return NULL;
    cs_hex_encode(r->evidence_sha256.data, CS_SHA256_SIZE, hex);
    const char *name = cs_arena_printf(c->a, "evidence/%s", hex);
    if (name == NULL || cs_blob_get(c->g->blobs, name, &bytes, NULL) != CS_OK ||
        cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, cs_buf_view(&bytes), c->a, &m,
                          NULL) != CS_OK)
        return NULL;
    return (const Cs__Evidence__EvidenceBundle *)m;
}

static void add_submitted(struct timeline *s, const struct found_request *f)
{
    struct timeline_entry h = event_of(s->c, &f->r->request_envelope);
    h.at_ms = f->r->submitted_at_ms;
    h.by = f->request->submitter->user_id;
    h.comment = f->request->description;
    add_entry(s, "submitted", &h);
}

/* Falls back to 'kept', from the evidence bundle, if the record has dropped the envelope. */
static void add_checked(struct timeline *s, const char *what, const ProtobufCBinaryData *envelope,
                        const ProtobufCBinaryData *kept)
{
    struct timeline_entry h = event_of(s->c, envelope);
    if (h.at_ms == 0 && kept != NULL)
        h = event_of(s->c, kept);
    add_entry(s, what, &h);
}

static void add_logged_inspection(struct timeline *s)
{
    if (s->inspection.found)
        json_array_append_new(
            s->lines, json_pack("{s:o,s:s,s:I}", "at", answer_time(s->inspection.at_ms), "what",
                                "inspected", "logIndex", (json_int_t)s->inspection.leaf));
}

static void add_invitations(struct timeline *s, const Cs__Store__RequestRecord *r)
{
    for (size_t i = 0; i < r->n_invitations; i++) {
        struct timeline_entry h = event_of(s->c, &r->invitations[i]->envelope);
        h.by = r->invitations[i]->approver_id;
        add_entry(s, "asked", &h);
    }
}

static void add_decisions(struct timeline *s, const Cs__Store__RequestRecord *r)
{
    for (size_t i = 0; i < r->n_votes; i++) {
        const Cs__Store__Vote *v = r->votes[i];
        const struct timeline_entry h = {.at_ms = v->at_ms,
                                         .event_id = v->event_id,
                                         .by = v->approver_id,
                                         .comment = v->comment};
        add_entry(s, v->decision == CS__COMMANDS__DECISION__DECISION_DENY ? "denied" : "approved",
                  &h);
    }
}

static void add_final_state(struct timeline *s, const Cs__Store__RequestRecord *r)
{
    struct timeline_entry h = {.at_ms = r->finished_at_ms, .end = true};
    switch ((int)r->state) {
    case CS__EVENTS__STATE__STATE_COMPLETED:
        add_entry(s, "signed", &h);
        break;
    case CS__EVENTS__STATE__STATE_FAILED:
        add_entry(s, "failed", &h);
        break;
    case CS__EVENTS__STATE__STATE_CANCELED:
        h.by = r->by == NULL ? NULL : r->by->user_id;
        add_entry(s, "canceled", &h);
        break;
    case CS__EVENTS__STATE__STATE_EXPIRED:
        add_entry(s, "expired", &h);
        break;
    default: /* still running, or ended by a denial that is already listed */
        break;
    }
}

/* All times have the same format, so they sort as strings. */
static void sort(json_t *lines)
{
    for (size_t i = 1; i < json_array_size(lines); i++) {
        for (size_t k = i; k > 0; k--) {
            json_t *a = json_array_get(lines, k - 1);
            json_t *b = json_array_get(lines, k);
            if (strcmp(cs_json_string(a, "at"), cs_json_string(b, "at")) <= 0)
                break;
            json_incref(a);
            json_array_set(lines, k - 1, b);
            json_array_set_new(lines, k, a);
        }
    }
}

/* Reading the audit log is slow, so it is done only for log=true, and without holding a database
 * connection. If the log is unavailable, the timeline has no log indexes. */
static void find_in_log(struct timeline *s, const Cs__Store__RequestRecord *r)
{
    const char *request_id = r->request_id;
    struct cs_err err = {0};
    const char *wanted = http_query(s->c->http, "log");
    if (wanted == NULL || strcmp(wanted, "true") != 0)
        return;
    call_release_db(s->c);
    if (audit_leaves_find(s->c, request_id, &s->logged, &s->n_logged, &err) != CS_OK)
        cs_log_info("timeline.log", CS_KS("request", request_id), CS_KERR(&err));
    /* Earlier releases dropped the inspection of a request that was never authorized. */
    if (s->n_logged == 0 || r->manifest_sha256.len == 0 || r->inspection_envelope.len > 0 ||
        r->evidence_sha256.len > 0)
        return;
    s->inspection = (struct log_position){
        .key = request_id, .type = "cs.results.InspectionCompleted", .at_ms = r->submitted_at_ms};
    cs_ignore(log_positions_find(s->c, &s->inspection, 1, NULL), "the entry is then left out");
}

void handle_timeline(struct call *c)
{
    struct found_request f;
    struct cs_err err = {0};
    struct timeline s = {.c = c};
    if (!request_load(c, &f))
        return;
    if (f.r != NULL)
        find_in_log(&s, f.r);
    err.rc = call_take_db(c, &err);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return;
    }
    s.lines = json_array();
    if (f.r != NULL) {
        const Cs__Evidence__EvidenceBundle *e = evidence_of(c, f.r);
        add_submitted(&s, &f);
        add_checked(&s, "inspected", &f.r->inspection_envelope, e == NULL ? NULL : &e->inspection);
        add_logged_inspection(&s);
        add_invitations(&s, f.r);
        add_decisions(&s, f.r);
        add_checked(&s, "authorized", &f.r->authorization_envelope,
                    e == NULL ? NULL : &e->authorization);
        add_final_state(&s, f.r);
        sort(s.lines);
    }
    answer_json(c, 200, json_pack("{s:o}", "timeline", s.lines));
}
