/* Reads revisions from the database and compares them; see change_diff.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "change_diff.h"

#include "base/guard.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "config/print.h"
#include "config/webhook_url.h"
#include "core/query.h"
#include "entity_build.h"
#include "entity_json.h"
#include "evidence/evidence.h"
#include "http/answer.h"
#include "requests/audit_leaves.h"
#include "storage/revision_queries.h"
#include "store/revisions.h"
#include "users/user_names.h"
#include "webhook_urls.h"

#include <stdlib.h>
#include <string.h>

enum { MOST_READ = 2000, MOST_MISSED = 20, REVISION = 24 };

struct history {
    struct call *c;
    const struct change_diff_query *q;
    struct cs_build *b; /* resolves ids to names */
    struct audit_leaf *logged;
    size_t n_logged;
};

/* One row of config_revisions. */
struct revision {
    const char *entity_id;
    uint64_t number;
    int kind;
    const char *slug;
    const char *parent_id;
    struct cs_bytes body;
    bool deleted;
    int64_t at_ms;
    const char *event_id;
    const Cs__Config__ConfigChanged *change;
};

/* --- differences ------------------------------------------------------------------------------ */

static void add_field(json_t *list, const char *name, const char *before, const char *after)
{
    json_t *j = json_pack("{s:s}", "field", name);
    answer_set(j, "before", before);
    answer_set(j, "after", after);
    json_array_append_new(list, j);
}

/* Displayed values are cut at this length. The revisions keep the full text. */
enum { LONGEST = 4000 };

static const char *truncated(struct call *c, const char *text)
{
    const size_t n = strlen(text);
    return n <= LONGEST
               ? text
               : cs_arena_printf(c->a, "%.*s...", (int)cs_utf8_fit(text, n, LONGEST), text);
}

/* Returns the length of the common leading lines. same_end does so for trailing lines, without
 * overlap. */
static size_t same_start(const char *a, const char *b)
{
    size_t lines = 0;
    for (size_t i = 0; a[i] != '\0' && a[i] == b[i]; i++)
        lines = a[i] == '\n' ? i + 1 : lines;
    return lines;
}

static size_t same_end(const char *a, const char *b, size_t start)
{
    const size_t n[] = {strlen(a), strlen(b)};
    const size_t most = (n[0] < n[1] ? n[0] : n[1]) - start;
    size_t lines = 0;
    for (size_t i = 1; i <= most && a[n[0] - i] == b[n[1] - i]; i++)
        lines = a[n[0] - i] == '\n' ? i : lines;
    return lines;
}

static const char *between(struct call *c, const char *text, size_t start, size_t end)
{
    return cs_arena_printf(c->a, "%s%.*s%s", start > 0 ? "...\n" : "",
                           (int)(strlen(text) - start - end), text + start, end > 0 ? "\n..." : "");
}

/* Reduces long texts to the lines from the first difference to the last. */
static void leave_out_equal_lines(struct call *c, const char **old, const char **new)
{
    if (strlen(*old) <= LONGEST && strlen(*new) <= LONGEST)
        return;
    const size_t start = same_start(*old, *new);
    const size_t end = same_end(*old, *new, start);
    const char *before = between(c, *old, start, end);
    const char *after = between(c, *new, start, end);
    *old = before == NULL ? *old : before;
    *new = after == NULL ? *new : after;
}

static void compare_definitions(const struct history *h, const struct cs_kind *k,
                                const void *before, const void *after, json_t *out)
{
    for (const struct cs_field *f = k->fields; f->name != NULL; f++) {
        char name[ENTITY_NAME];
        const char *old = before == NULL ? "" : cs_field_format(f, before, h->c->a);
        const char *new = after == NULL ? "" : cs_field_format(f, after, h->c->a);
        if (f->kind == CS_FIELD_OBJECTS || old == NULL || new == NULL || strcmp(old, new) == 0)
            continue;
        entity_name(f->name, name);
        leave_out_equal_lines(h->c, &old, &new);
        add_field(out, name, truncated(h->c, old), truncated(h->c, new));
    }
}

static void compare_freezes(const Cs__Config__Freeze *before, const Cs__Config__Freeze *after,
                            json_t *out)
{
    const bool was = before != NULL && !before->thawed;
    add_field(out, "frozen", was ? "true" : "", after->thawed ? "" : "true");
    add_field(out, "reason", NULL, after->reason);
}

/* Events hold only hashes of e-mail addresses and token secrets, so a change is reported without
 * values. */
static void compare_hidden(int kind, const ProtobufCMessage *before, const ProtobufCMessage *after,
                           json_t *out)
{
    const bool user = kind == CS__CONFIG__ENTITY_KIND__ENTITY_USER;
    if (before == NULL || after == NULL || (!user && kind != CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN))
        return;
    const ProtobufCBinaryData *was = user ? &((const Cs__Config__User *)before)->address_hash
                                          : &((const Cs__Config__Token *)before)->sha256;
    const ProtobufCBinaryData *is = user ? &((const Cs__Config__User *)after)->address_hash
                                         : &((const Cs__Config__Token *)after)->sha256;
    if (!cs_bytes_eq(cs_field_bytes(was), cs_field_bytes(is)))
        add_field(out, user ? "email" : "secret", NULL, NULL);
}

static const ProtobufCMessage *parsed(const struct history *h, int kind, struct cs_bytes body)
{
    ProtobufCMessage *m = NULL;
    const ProtobufCMessageDescriptor *d = view_descriptor((Cs__Config__EntityKind)kind);
    return d != NULL && body.ptr != NULL && cs_message_unpack(d, body, h->c->a, &m, NULL) == CS_OK
               ? m
               : NULL;
}

static const void *definition_of(const struct history *h, const struct cs_kind *k,
                                 struct cs_bytes body)
{
    const struct cs_build_head head = {.kind = k->kind, .body = body};
    void *words = body.ptr == NULL ? NULL : cs_arena_alloc(h->c->a, k->size);
    if (words == NULL || cs_build_export(h->b, &head, words, NULL) != CS_OK)
        return NULL;
    if (k->kind ==
        CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK) { /* old revisions have a plaintext URL */
        struct cs_org_webhook *webhook = words;
        webhook->url = cs_webhook_url_mask(webhook->url, h->c->a);
    }
    return words;
}

/* Reports a changed webhook URL without its values, like a changed token secret. */
static void compare_webhook_urls(const struct history *h, struct cs_bytes before,
                                 struct cs_bytes after, json_t *out)
{
    const int kind = CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK;
    const Cs__Config__Webhook *old = (const Cs__Config__Webhook *)parsed(h, kind, before);
    const Cs__Config__Webhook *new = (const Cs__Config__Webhook *)parsed(h, kind, after);
    if (old != NULL && new != NULL && webhook_urls_differ_in_secret(h->c, old, new))
        add_field(out, "url", NULL, NULL);
}

/* Loads the previous revision's body. It is empty if there is none, or if that revision was a
 * deletion. */
static enum cs_rc body_before(const struct history *h, const struct revision *r,
                              struct cs_bytes *out, struct cs_err *err)
{
    struct cs_revision before;
    *out = (struct cs_bytes){0};
    if (r->number == 1)
        return CS_OK;
    CS_TRY(cs_revision_body(h->c->db, r->entity_id, r->number - 1, h->c->a, &before, err));
    if (before.found && !before.deleted)
        *out = before.body;
    return CS_OK;
}

static enum cs_rc fields_of(const struct history *h, const struct revision *r, json_t *out,
                            bool *first, struct cs_err *err)
{
    struct cs_bytes before;
    const struct cs_kind *k = cs_kind_of(r->kind);
    const struct cs_bytes after = r->deleted ? cs_bytes(NULL, 0) : r->body;
    CS_TRY(body_before(h, r, &before, err));
    *first = before.ptr == NULL;
    if (k != NULL)
        compare_definitions(h, k, definition_of(h, k, before), definition_of(h, k, after), out);
    else if (r->kind == CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE)
        compare_freezes((const Cs__Config__Freeze *)parsed(h, r->kind, before),
                        (const Cs__Config__Freeze *)parsed(h, r->kind, r->body), out);
    if (r->change != NULL && r->change->rename != NULL)
        add_field(out, "name", user_names_decrypt(h->c, r->change->rename->old_name),
                  user_names_decrypt(h->c, r->change->rename->new_name));
    compare_hidden(r->kind, parsed(h, r->kind, before), parsed(h, r->kind, after), out);
    if (r->kind == CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK)
        compare_webhook_urls(h, before, after, out);
    return CS_OK;
}

/* --- author and origin ------------------------------------------------------------------------ */

static void put_author(const struct history *h, json_t *j, const struct revision *r)
{
    struct view_entity token;
    struct cs_rows rows;
    const Cs__Common__Principal *by = r->change->changed_by;
    const struct cs_value v[] = {CS_VT(r->event_id)};
    if (by != NULL && by->user_id[0] != '\0')
        json_object_set_new(j, "by", user_names_json(h->c, by->user_id));
    if (by != NULL && by->session_id[0] != '\0')
        json_object_set_new(j, "with", json_string("session"));
    else if (by != NULL && view_get(h->c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN,
                                    by->token_id, true, h->c->a, &token, NULL) == CS_OK)
        json_object_set_new(j, "with", json_string(token.slug));
    if (cs_db_query(h->c->db, "SELECT client FROM change_origins WHERE event_id=?", v, 1, h->c->a,
                    &rows, NULL) == CS_OK &&
        rows.rows == 1)
        answer_set(j, "from", cs_cell_text(&rows, 0, 0));
}

static void put_signers(const struct history *h, json_t *j, const struct revision *r)
{
    char names[CS_ADMINISTRATOR_NAMES] = "";
    const char *kind =
        r->kind == CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE ? "Freeze" : "SigningPolicy";
    if (r->change->n_signatures == 0)
        return;
    CS_AUTO(cs_trust) trust = cs_reloader_trust(h->c->g->live);
    json_t *list = json_array();
    if (cs_evidence_administrators(trust, kind, r->change, r->at_ms, names) > 0) {
        for (const char *p = names; *p != '\0'; p += strspn(p, ", ")) {
            const size_t n = strcspn(p, ",");
            json_array_append_new(list, json_stringn(p, n));
            p += n;
        }
    }
    json_object_set_new(j, "signedBy", list);
}

static void put_leaf(const struct history *h, json_t *j, const struct revision *r)
{
    for (size_t i = 0; i < h->n_logged; i++) {
        if (strcmp(h->logged[i].event_id, r->event_id) == 0) {
            json_object_set_new(j, "leaf", json_integer((json_int_t)h->logged[i].leaf));
            return;
        }
    }
}

/* --- listing ---------------------------------------------------------------------------------- */

static const char *path_of(int kind)
{
    const struct cs_kind *k = cs_kind_of(kind);
    return k != NULL ? k->path : "Freezes";
}

static enum cs_rc describe(const struct history *h, const struct revision *r, json_t *list,
                           struct cs_err *err)
{
    bool first = false;
    const char *project = cs_build_slug(h->b, r->parent_id);
    json_t *fields = json_array();
    json_t *j = json_pack("{s:s,s:s,s:s,s:I,s:o,s:o}", "kind", path_of(r->kind), "id", r->entity_id,
                          "slug", r->slug, "revision", (json_int_t)r->number, "at",
                          answer_time(r->at_ms), "fields", fields);
    json_array_append_new(list, j);
    CS_TRY(fields_of(h, r, fields, &first, err));
    json_object_set_new(j, "change",
                        json_string(r->deleted ? "removed"
                                    : first    ? "made"
                                               : "changed"));
    const struct cs_kind *k = cs_kind_of(r->kind);
    if (k != NULL && k->parent == CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT)
        answer_set(j, "project", project);
    put_author(h, j, r);
    put_signers(h, j, r);
    put_leaf(h, j, r);
    return CS_OK;
}

/* Applies the author filter. Also skips trust registries, which share the table but are not
 * changes. */
static bool matches_query(const struct history *h, struct revision *r, struct cs_bytes envelope)
{
    ProtobufCMessage *m = NULL;
    if (cs_envelope_stored(envelope, &cs__config__config_changed__descriptor, h->c->a, &m, NULL) !=
        CS_OK)
        return false;
    r->change = (const Cs__Config__ConfigChanged *)m;
    return h->q->user_id == NULL || (r->change->changed_by != NULL &&
                                     strcmp(r->change->changed_by->user_id, h->q->user_id) == 0);
}

static enum cs_rc read_rows(const struct history *h, const struct query_cursor *at,
                            struct history_rows *rows, struct cs_err *err)
{
    const struct change_diff_query *q = h->q;
    const struct history_filter filter = {.organization_id = h->c->route.organization,
                                          .entity_id = q->entity_id,
                                          .kind = q->kind,
                                          .above = q->above,
                                          .from_ms = q->from_ms,
                                          .before = at};
    return revision_query_history(h->c->db, &filter, h->c->a, rows, err);
}

static struct revision revision_of(const struct history_row *row)
{
    return (struct revision){.entity_id = row->entity_id,
                             .number = row->number,
                             .kind = row->kind,
                             .slug = row->slug,
                             .parent_id = row->parent_id,
                             .body = row->body,
                             .deleted = row->deleted,
                             .at_ms = row->created_at_ms,
                             .event_id = row->event_id};
}

/* One user's changes may be sparse. So a page scans at most MOST_READ rows, and then returns a
 * cursor even if it is not full. */
static enum cs_rc read_page(const struct history *h, struct query_cursor *at, json_t *list,
                            bool *more, struct cs_err *err)
{
    for (size_t n = 0; n < MOST_READ; n += REVISION_HISTORY_ROWS) {
        struct history_rows rows;
        CS_TRY(read_rows(h, at, &rows, err));
        for (size_t i = 0; i < rows.n; i++) {
            struct revision r = revision_of(&rows.of[i]);
            *more = json_array_size(list) == h->q->limit;
            if (*more)
                return CS_OK;
            at->at_ms = r.at_ms;
            CS_TRY(cs_strf(at->id, sizeof(at->id), err, "%s", r.event_id));
            if (matches_query(h, &r, rows.of[i].envelope))
                CS_TRY(describe(h, &r, list, err));
        }
        *more = rows.n == REVISION_HISTORY_ROWS;
        if (!*more)
            return CS_OK;
    }
    return CS_OK;
}

enum cs_rc change_diff_describe(struct call *c, struct cs_build *b, const struct history_row *row,
                                const Cs__Config__ConfigChanged *change, json_t **out,
                                struct cs_err *err)
{
    const struct history h = {.c = c, .b = b};
    struct revision r = revision_of(row);
    json_t *list = json_array();
    r.change = change;
    const enum cs_rc rc = describe(&h, &r, list, err);
    if (rc == CS_OK)
        *out = json_incref(json_array_get(list, 0));
    json_decref(list);
    return rc;
}

enum cs_rc change_diff_preview(struct call *c, const Cs__Config__ConfigChanged *m, json_t *out,
                               struct cs_err *err)
{
    struct entity_build b;
    const struct history h = {.c = c, .b = &b.b};
    const struct revision r = {.entity_id = m->entity_id,
                               .number = m->revision,
                               .kind = (int)m->kind,
                               .body = cs_field_bytes(&m->body),
                               .deleted = m->deleted};
    struct view_entity e = {.kind = m->kind, .message = parsed(&h, r.kind, r.body)};
    bool first = false;
    json_t *fields = json_array();
    json_object_set_new(out, "fields", fields);
    CS_TRY(entity_build_begin(c, NULL, &b, err));
    b.port.known = NULL;
    if (e.message != NULL && cs_kind_of(r.kind)->parent == CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT)
        answer_set(out, "project", cs_build_slug(h.b, view_parent(&e)));
    return fields_of(&h, &r, fields, &first, err);
}

enum cs_rc change_diff_list(struct call *c, const struct change_diff_query *q, json_t **out,
                            const char **next, struct cs_err *err)
{
    struct entity_build b;
    struct history h = {.c = c, .q = q};
    struct query_cursor at = {.at_ms = q->to_ms == 0 ? INT64_MAX - 1 : q->to_ms, .id = "~"};
    bool more = false;
    char text[QUERY_CURSOR_TEXT];
    if (q->cursor != NULL && !query_cursor_parse(q->cursor, &at))
        return cs_err_code(err, CS_INVALID, "query.value",
                           "cursor: must be the 'next' value from the previous page");
    CS_TRY(entity_build_begin(c, NULL, &b, err));
    b.port.known = NULL; /* current names and addresses are not part of a revision */
    h.b = &b.b;
    if (q->log && audit_leaves_find(c, q->entity_id, &h.logged, &h.n_logged, NULL) != CS_OK)
        h.n_logged = 0;
    json_t *list = json_array();
    const enum cs_rc rc = read_page(&h, &at, list, &more, err);
    if (rc != CS_OK) {
        json_decref(list);
        return rc;
    }
    *out = list;
    query_cursor_format(&at, text);
    *next = more ? cs_arena_strdup(c->a, text) : NULL;
    return CS_OK;
}

/* --- concurrent changes ----------------------------------------------------------------------- */

void change_diff_set_etag(struct call *c, const struct view_entity *is)
{
    char etag[REVISION];
    cs_ignore(cs_strf(etag, sizeof(etag), NULL, "\"%llu\"", (unsigned long long)is->revision),
              "it fits");
    http_reply_header(c->http, "ETag", etag);
}

bool change_diff_check_if_match(struct call *c, const struct view_entity *is)
{
    struct cs_err err = {0};
    const char *next = NULL;
    json_t *changes = NULL;
    const char *seen = http_header(c->http, "If-Match");
    if (seen == NULL || strcmp(seen, "*") == 0 || !CS_GUARD("gateway-if-match"))
        return true;
    seen += strspn(seen, "W/\" ");
    const struct change_diff_query q = {
        .entity_id = is->id, .above = strtoull(seen, NULL, 10), .limit = MOST_MISSED};
    if (q.above == is->revision)
        return true;
    err.rc = call_take_db(c, &err);
    if (err.rc == CS_OK)
        err.rc = change_diff_list(c, &q, &changes, &next, &err);
    if (err.rc != CS_OK)
        answer_error(c, &err);
    else
        answer_problem_with(c, 412, "entity.changed", "changes", changes,
                            "nothing was changed: another user modified this item after you loaded "
                            "it (see 'changes'); reload it and try again");
    return false;
}
