/* The story of one request; see audit_show.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_show.h"

#include "audit/audit_summary.h"
#include "audit/audit_tell.h"
#include "audit/checks/audit_sequence.h"
#include "audit_activity.h"
#include "audit_changes.h"
#include "audit_find.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/field.h"
#include "codec/uses.h"

#include "proto/audit.pb-c.h"
#include "proto/common.pb-c.h"

#include <stdlib.h>
#include <string.h>

enum { LINE = 2000, SUMMARY_FILES = 10 };

/* One event of the request. */
struct line {
    int64_t at_ms;
    uint64_t leaf;
    int64_t offset;
    int partition;
    char topic[64];
    char type[64];
    char *text;
};

struct showing {
    const char *request;
    const struct audit_version *newest;
    struct audit_leaf_cache kept; /* the request's records */
    struct audit_config config;   /* when everything is read */
    struct audit_names names;
    struct audit_sequence numbers;
    struct audit_summary *facts;
    json_t *summary;               /* NULL: the id is not a signing request's */
    struct audit_index_read *pick; /* NULL: everything is read */
    struct line *lines;
    size_t n;
    size_t doubtful;
    bool configured; /* the id is not a request's */
};

/* --- the records -------------------------------------------------------------------------------
 */

static enum cs_rc keep(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct showing *s = self;
    if (l->entry == NULL || strcmp(l->entry->topic, "cs.quarantine") == 0 ||
        (!cs_bytes_eq(cs_field_bytes(&l->entry->key), cs_bytes_str(s->request)) &&
         !cs_uses_name(cs_field_bytes(&l->entry->value), s->request, l->arena)))
        return CS_OK;
    s->configured = s->configured || strcmp(l->entry->topic, "cs.config") == 0;
    return s->configured ? CS_OK : audit_leaf_cache_add(&s->kept, l, err);
}

static enum cs_rc keep_all(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct showing *s = self;
    CS_TRY(audit_config_add_leaf(&s->config, l, err));
    return keep(self, l, err);
}

/* --- names -------------------------------------------------------------------------------------
 */

static enum cs_rc learn(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct showing *s = self;
    struct cs_event e;
    if (strcmp(l->entry->topic, "cs.config") != 0 ||
        cs_open(s->newest->opener, cs_field_bytes(&l->entry->value), l->entry->topic,
                l->entry->partition, l->arena, &e, NULL) != CS_OK)
        return CS_OK;
    audit_summary_add(s->facts, &e, l->arena);
    return audit_names_learn(&s->names, &e, l->arena, err);
}

/* One of the few ids in the story: its revisions are picked, too. */
static void find_name(void *self, const char *id)
{
    struct showing *s = self;
    struct cs_err err = {0};
    if (cs_uuid_valid(id))
        cs_ignore(audit_index_read(s->pick, id, s, learn, &err), "it is shown by its id");
}

static enum cs_rc learn_all(struct showing *s, struct cs_err *err)
{
    for (size_t i = 0; i < s->config.kept.n; i++) {
        const struct audit_cached_leaf *k = &s->config.kept.leaves[i];
        const struct audit_leaf l = {.entry = k->entry, .arena = s->kept.a};
        CS_TRY(learn(s, &l, err));
    }
    return CS_OK;
}

/* --- the lines ---------------------------------------------------------------------------------
 */

static enum cs_rc add_line(struct showing *s, const struct audit_cached_leaf *l,
                           const struct cs_event *e, const char *text, struct cs_err *err)
{
    struct line *line = &s->lines[s->n];
    *line = (struct line){.at_ms = e != NULL ? e->header->occurred_at_ms : l->entry->timestamp_ms,
                          .leaf = l->index,
                          .offset = l->entry->offset,
                          .partition = l->entry->partition,
                          .text = cs_arena_strdup(s->kept.a, text == NULL ? "" : text)};
    snprintf(line->topic, sizeof(line->topic), "%.63s", l->entry->topic);
    snprintf(line->type, sizeof(line->type), "%.63s", e != NULL ? e->type->name : "");
    s->n++;
    return line->text != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static enum cs_rc tell_event(struct showing *s, const struct audit_cached_leaf *l,
                             const struct cs_event *e, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(LINE);
    CS_TRY(audit_sequence_add(&s->numbers, e, err));
    audit_summary_add(s->facts, e, s->kept.a);
    CS_TRY(audit_tell(&s->names, e, s->request, s->kept.a, &text, err));
    return add_line(s, l, e, cs_buf_cstr(&text), err);
}

static enum cs_rc tell(struct showing *s, const struct audit_cached_leaf *l, struct cs_err *err)
{
    struct cs_event e;
    struct cs_event carried;
    struct cs_err why = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(LINE);
    if (cs_open(s->newest->opener, cs_field_bytes(&l->entry->value), l->entry->topic,
                l->entry->partition, s->kept.a, &e, &why) != CS_OK ||
        cs_open_carried(s->newest->opener, &e, s->kept.a, &carried, &why) != CS_OK) {
        s->doubtful++;
        CS_TRY(cs_buf_addf(&text, err, AUDIT_UNTRUSTED_MARKER "%s", why.msg));
        return add_line(s, l, NULL, cs_buf_cstr(&text), err);
    }
    if (carried.type == NULL)
        return tell_event(s, l, &e, err);
    CS_TRY(tell_event(s, l, &carried, err));
    return strcmp(e.header->aggregate_id, s->request) == 0 ? tell_event(s, l, &e, err) : CS_OK;
}

static int by_time(const void *a, const void *b)
{
    const struct line *x = a;
    const struct line *y = b;
    if (x->at_ms != y->at_ms)
        return x->at_ms < y->at_ms ? -1 : 1;
    return x->leaf < y->leaf ? -1 : x->leaf > y->leaf;
}

static enum cs_rc tell_all(struct showing *s, struct audit_opened *o, struct cs_err *err)
{
    s->newest = audit_trust_newest(&o->trust);
    if (s->newest == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                           "no trust registry signed by this root key was found; check that "
                           "root.pub belongs to this installation");
    CS_TRY(learn_all(s, err));
    s->lines = cs_calloc(2 * s->kept.n + 1, sizeof(*s->lines));
    if (s->lines == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < s->kept.n; i++)
        CS_TRY(tell(s, &s->kept.leaves[i], err));
    qsort(s->lines, s->n, sizeof(s->lines[0]), by_time);
    s->summary = audit_summary_json(s->facts, &s->names, o->source);
    return CS_OK;
}

/* --- two ways to the records -------------------------------------------------------------------
 */

static enum cs_rc init(struct showing *s, const char *request, struct cs_err *err)
{
    *s = (struct showing){.request = request, .facts = audit_summary_new(request)};
    if (s->facts == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(audit_leaf_cache_init(&s->kept, err));
    CS_TRY(audit_config_init(&s->config, err));
    CS_TRY(audit_sequence_init(&s->numbers, err));
    return audit_names_init(&s->names, err);
}

static void done(struct showing *s)
{
    cs_free(s->lines);
    audit_summary_free(s->facts);
    json_decref(s->summary);
    audit_index_read_close(s->pick);
    audit_names_done(&s->names);
    audit_sequence_done(&s->numbers);
    audit_config_done(&s->config);
    audit_leaf_cache_done(&s->kept);
}

/* The index is not believed: what it gave must be a whole story that everybody may believe. */
static enum cs_rc check_picked(const struct showing *s, struct cs_err *err)
{
    const uint64_t missing = audit_sequence_missing(&s->numbers);
    const char *uncaused = audit_sequence_uncaused(&s->numbers);
    if (s->n == 0)
        return cs_err_set(err, CS_NOT_FOUND, "the audit log's index has no entry for request %s",
                          s->request);
    if (s->doubtful > 0)
        return cs_err_set(err, CS_DENIED, "a record of this request failed verification");
    if (missing > 0)
        return cs_err_set(err, CS_NOT_FOUND,
                          "the audit log's index is missing event %llu of this request",
                          (unsigned long long)missing);
    if (CS_GUARD("audit-story-begun") && !s->numbers.begun)
        return cs_err_set(err, CS_NOT_FOUND,
                          "the audit log's index is missing the submission of this request");
    if (uncaused != NULL)
        return cs_err_set(err, CS_NOT_FOUND,
                          "the audit log's index is missing the event that caused a %s", uncaused);
    return CS_OK;
}

static enum cs_rc by_index(struct showing *s, const struct audit_question *q,
                           struct audit_opened *o, struct cs_err *err)
{
    CS_TRY(audit_index_read_open(q, o, &s->pick, err));
    CS_TRY(audit_index_read(s->pick, s->request, s, keep, err));
    s->names.find = find_name;
    s->names.self = s;
    CS_TRY(tell_all(s, o, err));
    return check_picked(s, err);
}

static enum cs_rc by_reading(struct showing *s, const struct audit_question *q,
                             struct audit_report *report, struct audit_opened *o,
                             struct cs_err *err)
{
    CS_TRY(audit_open(q, report, o, err));
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .progress = report,
                                 .what = "request",
                                 .self = s,
                                 .leaf = keep_all};
    CS_TRY(audit_walk(&w, err));
    CS_TRY(tell_all(s, o, err));
    const uint64_t missing = audit_sequence_missing(&s->numbers);
    if (missing > 0)
        audit_finding(report, AUDIT_INCOMPLETE, NULL, "audit.story_gap",
                      "event %llu of request %s is not in the audit log",
                      (unsigned long long)missing, s->request);
    return CS_OK;
}

/* --- on paper ----------------------------------------------------------------------------------
 */

static void print_json(const struct showing *s, json_t *file)
{
    json_t *list = json_array();
    for (size_t i = 0; i < s->n; i++) {
        const struct line *l = &s->lines[i];
        char at[CS_TIME_TEXT];
        cs_time_format(l->at_ms, at);
        json_array_append_new(list, json_pack("{s:s,s:s,s:s,s:I,s:s,s:i,s:I}", "at", at, "type",
                                              l->type, "text", l->text, "leaf", (json_int_t)l->leaf,
                                              "topic", l->topic, "partition", l->partition,
                                              "offset", (json_int_t)l->offset));
    }
    json_t *o = json_pack("{s:s,s:o}", "request", s->request, "events", list);
    if (file != NULL)
        json_object_set(o, "file", file);
    if (s->summary != NULL)
        json_object_set(o, "summary", s->summary);
    json_dumpf(o, stdout, JSON_INDENT(2));
    putchar('\n');
    json_decref(o);
}

/* Keys that were asked for have a story, too. */
static bool of_key(const struct showing *s)
{
    return s->n > 0 && strcmp(s->lines[0].type, "cs.commands.KeyRequested") == 0;
}

static void print_text(const struct showing *s)
{
    printf("%s %s\n", of_key(s) ? "Key" : "Request", s->request);
    if (s->summary != NULL) {
        audit_summary_print(stdout, s->summary, SUMMARY_FILES);
        putchar('\n');
    }
    for (size_t i = 0; i < s->n; i++) {
        const struct line *l = &s->lines[i];
        char at[CS_TIME_TEXT];
        cs_time_format(l->at_ms, at);
        printf("%s  ", at);
        const char *text = audit_print_untrusted_label(l->text);
        printf("%s\n%26sleaf %llu, %s/%d offset %lld\n", text, "", (unsigned long long)l->leaf,
               l->topic, l->partition, (long long)l->offset);
    }
}

static void print(const struct showing *s, const struct audit_telling *t)
{
    if (t->json)
        print_json(s, t->file);
    else
        print_text(s);
    if (s->pick != NULL && !s->numbers.ended)
        fputs("countersign: the audit log's index has no final state for this request yet; add "
              "--whole to search the whole log\n",
              stderr);
}

/* --- what is configured ------------------------------------------------------------------------
 */

static enum cs_rc print_entity(const struct audit_activity_query *query, bool json,
                               struct audit_report *report, struct cs_err *err)
{
    json_t *activity = json_array();
    enum cs_rc rc = audit_activity_read(query, report, activity, err);
    if (rc == CS_OK)
        rc = audit_changes_show(query->config, query->what, activity, json, err);
    if (rc == CS_OK && !json)
        audit_activity_print(activity);
    json_decref(activity);
    return rc;
}

static enum cs_rc show_entity(const struct audit_question *q, const char *what,
                              const struct audit_telling *t, struct audit_report *report,
                              struct audit_opened *o, struct cs_err *err)
{
    struct audit_config c;
    enum cs_rc rc = audit_config_init(&c, err);
    if (rc == CS_OK)
        rc = audit_config_read(q, t->whole, report, o, &c, err);
    const struct audit_activity_query query = {q, &c, what, t->whole};
    if (rc == CS_OK)
        rc = print_entity(&query, t->json, report, err);
    audit_config_done(&c);
    return rc;
}

/* --- one or the other --------------------------------------------------------------------------
 */

static enum cs_rc show_read(struct showing *s, const struct audit_question *q,
                            const struct audit_telling *t, struct audit_report *report,
                            struct audit_opened *o, struct cs_err *err)
{
    CS_TRY(init(s, s->request, err));
    CS_TRY(by_reading(s, q, report, o, err));
    if (s->configured) {
        CS_TRY(audit_config_open(&s->config, &o->trust, err));
        const struct audit_activity_query query = {q, &s->config, s->request, t->whole};
        return print_entity(&query, t->json, report, err);
    }
    if (s->n == 0)
        return cs_err_code(err, CS_NOT_FOUND, "audit.request_missing",
                           "the audit log has no records for request %s", s->request);
    print(s, t);
    return CS_OK;
}

/* An id may also be that of something configured. */
static enum cs_rc show_id(const struct audit_question *q, const char *id,
                          const struct audit_telling *t, struct audit_report *report,
                          struct audit_opened *o, struct cs_err *err)
{
    struct showing s = {.request = id};
    struct cs_err why = {0};
    enum cs_rc rc = t->whole ? CS_NOT_FOUND : init(&s, id, err);
    if (!t->whole && rc == CS_OK)
        rc = by_index(&s, q, o, &why);
    if (rc == CS_OK)
        print(&s, t);
    const bool configured = s.configured;
    done(&s);
    if (rc == CS_OK)
        return CS_OK;
    if (!t->whole && !configured)
        audit_index_read_print_fallback(o, why.msg);
    audit_opened_done(o);
    if (configured)
        return show_entity(q, id, t, report, o, err);
    rc = show_read(&s, q, t, report, o, err);
    done(&s);
    return rc;
}

enum cs_rc audit_show(const struct audit_question *q, const char *what,
                      const struct audit_telling *t, struct audit_report *report,
                      struct cs_err *err)
{
    char id[CS_UUID_TEXT];
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = cs_uuid_parse(what, id, NULL) == CS_OK
                              ? show_id(q, id, t, report, o, err)
                              : show_entity(q, what, t, report, o, err);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}

enum cs_rc audit_show_file(const struct audit_question *q, const struct cs_identity *file,
                           const struct audit_telling *t, struct audit_report *report,
                           struct cs_err *err)
{
    static const struct {
        const char *name;
        const char *text;
    } matches[] = {
        [AUDIT_MATCH_SUBMITTED] = {"submitted", "Submitted: this is the file as the request below "
                                                "received it."},
        [AUDIT_MATCH_MODIFIED] = {"modified", "Modified after signing: the file has a signature of "
                                              "the request below, but is not what it returned."},
        [AUDIT_MATCH_SIGNATURE] = {"digestAndSignature",
                                   "Signed here: the file's Authenticode digest and signature "
                                   "match the request below."},
        [AUDIT_MATCH_SIGNED] = {"signed",
                                "Signed here: the request below returned exactly this file."}};
    struct audit_found found = {.match = AUDIT_MATCH_NONE};
    struct audit_telling with_file = *t;
    char sha256[2 * sizeof(file->sha256) + 1];
    CS_TRY(audit_find_file(q, file, report, &found, err));
    cs_hex_encode(file->sha256, sizeof(file->sha256), sha256);
    if (!t->json)
        printf("%s\n\n", matches[found.match].text);
    with_file.file = json_pack("{s:s,s:s}", "sha256", sha256, "match", matches[found.match].name);
    const enum cs_rc rc = audit_show(q, found.request_id, &with_file, report, err);
    json_decref(with_file.file);
    return rc;
}
