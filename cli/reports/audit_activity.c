/* Reads and prints the activity of an entity; see audit_activity.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_activity.h"

#include "audit/audit_tell.h"
#include "audit_changes.h"
#include "base/clock.h"
#include "base/mem.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/json_members.h"
#include "model/activity.h"

#include "proto/activity.pb-c.h"
#include "proto/audit.pb-c.h"
#include "proto/commands.pb-c.h"
#include "proto/events.pb-c.h"

#include <stdio.h>
#include <string.h>

enum { LINE = 2000 };

struct reading {
    const struct audit_activity_query *query;
    json_t *ids;  /* the selected entities, as keys */
    json_t *seen; /* event ids, as keys; an event may be delivered twice */
    json_t *events;
    struct audit_names names;
    bool whole;
};

static const char *user_of(const Cs__Common__Principal *p)
{
    return p == NULL ? "" : p->user_id;
}

/* Returns the user who caused the event, or "" for other types. Nothing is verified yet. */
static const char *actor_of(const struct cs_payload *raw, struct cs_arena *a)
{
    const Cs__Commands__RequestSubmitted *submitted =
        cs_payload_as(raw, &cs__commands__request_submitted__descriptor, a);
    const Cs__Commands__CancelRequested *canceled =
        cs_payload_as(raw, &cs__commands__cancel_requested__descriptor, a);
    const Cs__Commands__KeyRequested *key =
        cs_payload_as(raw, &cs__commands__key_requested__descriptor, a);
    const Cs__Events__DecisionRecorded *decision =
        cs_payload_as(raw, &cs__events__decision_recorded__descriptor, a);
    if (submitted != NULL)
        return user_of(submitted->submitter);
    if (canceled != NULL)
        return user_of(canceled->principal);
    if (key != NULL)
        return user_of(key->principal);
    return decision != NULL ? decision->approver_id : "";
}

static bool is_selected(const struct reading *r, const struct audit_leaf *l)
{
    const struct cs_payload raw = cs_envelope_peek(cs_field_bytes(&l->entry->value), l->arena);
    const Cs__Commands__ActivityRecorded *m =
        cs_payload_as(&raw, &cs__commands__activity_recorded__descriptor, l->arena);
    const Cs__Commands__AccountLinkIssued *link =
        cs_payload_as(&raw, &cs__commands__account_link_issued__descriptor, l->arena);
    if (m != NULL)
        return json_object_get(r->ids, m->subject_id) != NULL ||
               json_object_get(r->ids, user_of(m->actor)) != NULL;
    if (link != NULL)
        return json_object_get(r->ids, link->user_id) != NULL;
    return r->whole && json_object_get(r->ids, actor_of(&raw, l->arena)) != NULL;
}

static enum cs_rc describe_activity(const struct reading *r,
                                    const Cs__Commands__ActivityRecorded *m, struct cs_buf *out,
                                    struct cs_err *err)
{
    const struct audit_config *c = r->query->config;
    const struct cs_action_info *action = cs_action_find(m->action);
    const bool download = action != NULL && action->type == CS_ACTIVITY_DOWNLOADS;
    char first[CS_TIME_TEXT];
    char last[CS_TIME_TEXT];
    CS_TRY(cs_buf_addf(out, err, "%.100s: %.100s",
                       audit_config_slug(c, download ? user_of(m->actor) : m->subject_id),
                       action == NULL ? m->action : action->text));
    if (m->detail[0] != '\0')
        CS_TRY(cs_buf_addf(out, err, " (%.100s)", m->detail));
    if (download && m->subject_id[0] != '\0')
        CS_TRY(cs_buf_addf(out, err, " of request %.36s", m->subject_id));
    if (!download && m->actor != NULL && strcmp(m->actor->user_id, m->subject_id) != 0)
        CS_TRY(cs_buf_addf(out, err, ", by %.100s", audit_config_slug(c, m->actor->user_id)));
    if (m->count <= 1)
        return CS_OK;
    cs_time_format(m->first_at_ms, first);
    cs_time_format(m->last_at_ms, last);
    return cs_buf_addf(out, err, ", %llu times from %s to %s", (unsigned long long)m->count, first,
                       last);
}

static enum cs_rc describe(const struct reading *r, const struct cs_event *e, struct cs_arena *a,
                           struct cs_buf *out, struct cs_err *err)
{
    const struct audit_config *c = r->query->config;
    const char *id = e->header->aggregate_id;
    if (e->message->descriptor == &cs__commands__activity_recorded__descriptor)
        return describe_activity(r, (const Cs__Commands__ActivityRecorded *)e->message, out, err);
    if (e->message->descriptor == &cs__commands__account_link_issued__descriptor) {
        const Cs__Commands__AccountLinkIssued *m =
            (const Cs__Commands__AccountLinkIssued *)e->message;
        return cs_buf_addf(out, err, "%.100s: %s%s%.100s", audit_config_slug(c, m->user_id),
                           m->invitation ? "invited" : "password reset requested",
                           m->by == NULL ? "" : ", by ", audit_config_slug(c, user_of(m->by)));
    }
    const bool key = e->message->descriptor == &cs__commands__key_requested__descriptor;
    CS_TRY(cs_buf_addf(out, err, "%s %.36s: ", key ? "key" : "request", id));
    return audit_tell(&r->names, e, id, a, out, err);
}

static void add_event(struct reading *r, const struct audit_leaf *l, const struct cs_event *e,
                      const char *text)
{
    const Cs__Commands__ActivityRecorded *m =
        e != NULL && e->message->descriptor == &cs__commands__activity_recorded__descriptor
            ? (const Cs__Commands__ActivityRecorded *)e->message
            : NULL;
    char at[CS_TIME_TEXT];
    cs_time_format(m != NULL   ? m->first_at_ms
                   : e != NULL ? e->header->occurred_at_ms
                               : l->entry->timestamp_ms,
                   at);
    json_t *j =
        json_pack("{s:s,s:s,s:I,s:s,s:i,s:I}", "at", at, "type", e == NULL ? "" : e->type->name,
                  "leaf", (json_int_t)l->index, "topic", l->entry->topic, "partition",
                  l->entry->partition, "offset", (json_int_t)l->entry->offset);
    json_object_set_new(j, "text", json_string(text));
    if (m != NULL) {
        json_object_set_new(j, "action", json_string(m->action));
        json_object_set_new(j, "count", json_integer((json_int_t)m->count));
    }
    json_array_append_new(r->events, j);
}

static enum cs_rc read_leaf(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct reading *r = self;
    struct cs_event e;
    struct cs_err why = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(4 * LINE);
    if (l->entry == NULL || strcmp(l->entry->topic, "cs.quarantine") == 0 || !is_selected(r, l))
        return CS_OK;
    if (cs_open(audit_trust_newest(r->query->config->trust)->opener,
                cs_field_bytes(&l->entry->value), l->entry->topic, l->entry->partition, l->arena,
                &e, &why) != CS_OK) {
        CS_TRY(cs_buf_addf(&text, err, AUDIT_UNTRUSTED_MARKER "%s", why.msg));
        add_event(r, l, NULL, cs_buf_cstr(&text));
        return CS_OK;
    }
    if (json_object_get(r->seen, e.header->event_id) != NULL)
        return CS_OK;
    json_object_set_new(r->seen, e.header->event_id, json_true());
    CS_TRY(describe(r, &e, l->arena, &text, err));
    add_event(r, l, &e, cs_buf_cstr(&text));
    return CS_OK;
}

static enum cs_rc read_by_index(struct reading *r, struct audit_opened *o, struct cs_err *err)
{
    CS_AUTO(audit_index_read) index = NULL;
    const char *id = NULL;
    json_t *value = NULL;
    CS_TRY(audit_index_read_open(r->query->question, o, &index, err));
    json_object_foreach(r->ids, id, value) CS_TRY(audit_index_read(index, id, r, read_leaf, err));
    return CS_OK;
}

static enum cs_rc read_whole(struct reading *r, struct audit_report *report, struct audit_opened *o,
                             struct cs_err *err)
{
    CS_TRY(audit_open(r->query->question, report, o, err));
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .progress = report,
                                 .what = "activity",
                                 .self = r,
                                 .leaf = read_leaf};
    return audit_walk(&w, err);
}

static bool has_activity(Cs__Config__EntityKind kind)
{
    return kind == CS__CONFIG__ENTITY_KIND__ENTITY_USER ||
           kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE ||
           kind == CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION;
}

static enum cs_rc select_entities(struct reading *r, struct cs_err *err)
{
    const struct audit_config *c = r->query->config;
    const struct cs_event_type *type = cs_event_type_find("cs.config.ConfigChanged");
    CS_TRY(audit_names_init(&r->names, err));
    for (size_t i = 0; i < c->n; i++) {
        const struct audit_revision *revision = &c->revisions[i];
        if (revision->change == NULL)
            continue;
        const struct cs_event e = {.type = type, .message = &revision->change->base};
        CS_TRY(audit_names_learn(&r->names, &e, c->kept.a, err));
        if (has_activity(revision->change->kind) &&
            audit_config_matches(c, revision, r->query->what))
            json_object_set_new(r->ids, revision->change->entity_id, json_true());
    }
    return CS_OK;
}

static enum cs_rc read_all(struct reading *r, struct audit_report *report, struct audit_opened *o,
                           struct cs_err *err)
{
    struct cs_err why = {0};
    CS_TRY(select_entities(r, err));
    if (json_object_size(r->ids) == 0 || (!r->whole && read_by_index(r, o, &why) == CS_OK))
        return CS_OK;
    audit_opened_done(o);
    json_array_clear(r->events);
    json_object_clear(r->seen);
    return read_whole(r, report, o, err);
}

enum cs_rc audit_activity_read(const struct audit_activity_query *query,
                               struct audit_report *report, json_t *out, struct cs_err *err)
{
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    struct reading r = {.query = query,
                        .ids = json_object(),
                        .seen = json_object(),
                        .events = out,
                        .whole = query->whole};
    const enum cs_rc rc = read_all(&r, report, o, err);
    audit_names_done(&r.names);
    json_decref(r.seen);
    json_decref(r.ids);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}

void audit_activity_print(const json_t *events)
{
    const json_t *e = NULL;
    size_t i = 0;
    if (json_array_size(events) > 0)
        puts("\nActivity");
    json_array_foreach(events, i, e)
    {
        const char *text = cs_json_string(e, "text");
        printf("%s  ", cs_json_string(e, "at"));
        audit_print(audit_print_untrusted_label(text == NULL ? "" : text));
        printf("\n%26sleaf %lld, ", "", (long long)cs_json_integer(e, "leaf"));
        audit_print(cs_json_string(e, "topic"));
        printf("/%lld offset %lld\n", (long long)cs_json_integer(e, "partition"),
               (long long)cs_json_integer(e, "offset"));
    }
}
