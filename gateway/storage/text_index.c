/* Writes, erases and probes the index for text search; see text_index.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "text_index.h"

#include "codec/envelope.h"
#include "codec/field.h"
#include "core/request_totals.h"
#include "crypto/hash.h"
#include "crypto/sealed.h"

#include <stdlib.h>
#include <string.h>

enum {
    MAX_FRAGMENTS = 16384, /* per statement */
    FRAGMENT_COLUMNS = 3,
    MAX_TEXTS = 256, /* per statement */
    TEXT_COLUMNS = 6,
    MAX_PERIODS = 400,
    FEW_ENTRIES = 20, /* reading this many hours is cheaper than probing on */
    RECENT_TEXTS = 3000,
    ERASE_ROWS = 5000
};

struct fragment {
    int64_t source;
    int64_t hour;
    struct cs_bytes text;
};

/* A row of search_sources. Its id is 0 if the author's key was erased. */
struct source {
    const char *organization;
    const char *author;
    int64_t id;
    struct cs_bytes key;
    struct source *next;
};

struct text_writer {
    struct cs_db *db;
    struct cs_arena *a;
    struct source *sources;
    struct fragment *fragments; /* NULL until the first text, because most batches have none */
    size_t n_fragments;
    struct cs_value *values; /* room for the fragments' statement */
    struct cs_value texts[MAX_TEXTS * TEXT_COLUMNS];
    size_t n_texts;
};

static enum cs_rc no_memory(struct cs_err *err)
{
    return cs_err_set(err, CS_NOMEM, "out of memory");
}

/* --- writing ---------------------------------------------------------------------------------- */

struct text_writer *text_writer_new(struct cs_db *db, struct cs_arena *a)
{
    struct text_writer *w = cs_arena_alloc(a, sizeof(*w));
    if (w != NULL)
        *w = (struct text_writer){.db = db, .a = a};
    return w;
}

/* Fills in the source's id and key, and creates its row if there is none. */
static enum cs_rc load_source(struct text_writer *w, struct source *s, struct cs_err *err)
{
    uint8_t sha256[CS_SHA256_SIZE] = {0};
    struct cs_column keys = {0};
    if (s->author[0] != '\0') {
        CS_TRY(cs_query_column(
            w->db,
            CS_QUERY("SELECT person_key FROM users_private WHERE user_id=?", CS_VT(s->author)),
            w->a, &keys, err));
        if (keys.n != 1 || keys.of[0].len != CS_PERSON_KEY)
            return CS_OK;
        s->key = keys.of[0];
        cs_sha256(s->key.ptr, s->key.len, sha256);
    }
    const struct cs_value v[] = {CS_VT(s->organization), CS_VT(s->author),
                                 CS_VB(cs_bytes(sha256, sizeof(sha256)))};
    const struct cs_query find = {"SELECT source FROM search_sources WHERE organization_id=? AND "
                                  "author_id=? AND key_sha256=?",
                                  v, 3};
    CS_TRY(cs_query_number(w->db, find, w->a, &s->id, err));
    if (s->id != 0)
        return CS_OK;
    CS_TRY(cs_db_exec(
        w->db,
        "INSERT IGNORE INTO search_sources(organization_id, author_id, key_sha256) VALUES(?,?,?)",
        v, 3, NULL, err));
    return cs_query_number(w->db, find, w->a, &s->id, err);
}

static enum cs_rc find_source(struct text_writer *w, const char *organization, const char *author,
                              const struct source **out, struct cs_err *err)
{
    for (*out = w->sources; *out != NULL; *out = (*out)->next) {
        if (strcmp((*out)->organization, organization) == 0 && strcmp((*out)->author, author) == 0)
            return CS_OK;
    }
    struct source *s = cs_arena_alloc(w->a, sizeof(*s));
    if (s == NULL)
        return no_memory(err);
    *s = (struct source){.organization = organization, .author = author, .next = w->sources};
    *out = w->sources = s;
    return load_source(w, s, err);
}

static int compare_fragments(const void *a, const void *b)
{
    const struct fragment *x = a;
    const struct fragment *y = b;
    if (x->source != y->source)
        return x->source < y->source ? -1 : 1;
    const int order =
        memcmp(x->text.ptr, y->text.ptr, x->text.len < y->text.len ? x->text.len : y->text.len);
    if (order != 0)
        return order;
    if (x->text.len != y->text.len)
        return x->text.len < y->text.len ? -1 : 1;
    return x->hour < y->hour ? -1 : x->hour > y->hour;
}

/* Most fragments of a batch are duplicates, which are cheaper to drop here than in the database. */
static enum cs_rc flush_fragments(struct text_writer *w, struct cs_err *err)
{
    struct cs_table table = {.values = w->values, .columns = FRAGMENT_COLUMNS};
    if (w->n_fragments == 0)
        return CS_OK;
    qsort(w->fragments, w->n_fragments, sizeof(*w->fragments), compare_fragments);
    for (size_t i = 0; i < w->n_fragments; i++) {
        const struct fragment *f = &w->fragments[i];
        if (i > 0 && compare_fragments(f - 1, f) == 0)
            continue;
        struct cs_value *row = w->values + FRAGMENT_COLUMNS * table.rows++;
        row[0] = CS_VI(f->source);
        row[1] = CS_VB(f->text);
        row[2] = CS_VI(f->hour);
    }
    w->n_fragments = 0;
    return cs_db_exec_rows(
        w->db, "INSERT IGNORE INTO search_fragments(source, fragment, hour) VALUES(?,?,?)", &table,
        NULL, err);
}

enum cs_rc text_writer_flush(struct text_writer *w, struct cs_err *err)
{
    const struct cs_table table = {w->texts, w->n_texts, TEXT_COLUMNS};
    CS_TRY(flush_fragments(w, err));
    w->n_texts = 0;
    return cs_db_exec_rows(w->db,
                           "INSERT IGNORE INTO search_texts(organization, at_ms, request, "
                           "file_name, description, source) VALUES(?,?,?,?,?,?)",
                           &table, NULL, err);
}

/* A folded text and the id of its source, which is 0 if the text is empty. */
struct indexed_text {
    const char *folded;
    int64_t source;
};

static enum cs_rc add_fragments(struct text_writer *w, const struct indexed_text *text,
                                int64_t at_ms, struct cs_err *err)
{
    struct fragment f = {.source = text->source, .hour = at_ms / HOUR_MS};
    if (w->fragments == NULL) {
        w->values = cs_arena_alloc(w->a, sizeof(*w->values) * MAX_FRAGMENTS * FRAGMENT_COLUMNS);
        w->fragments = cs_arena_alloc(w->a, sizeof(*w->fragments) * MAX_FRAGMENTS);
    }
    if (w->fragments == NULL || w->values == NULL)
        return no_memory(err);
    for (const char *p = text->folded; text_next_fragment(&p, &f.text);) {
        if (w->n_fragments == MAX_FRAGMENTS)
            CS_TRY(flush_fragments(w, err));
        w->fragments[w->n_fragments++] = f;
    }
    return CS_OK;
}

static enum cs_rc fold_text(struct text_writer *w, struct cs_bytes text, int64_t source,
                            struct indexed_text *out, struct cs_err *err)
{
    char *folded = cs_arena_strndup(w->a, (const char *)text.ptr, text.len);
    if (folded == NULL)
        return no_memory(err);
    text_fold(folded);
    *out = (struct indexed_text){.folded = folded, .source = source};
    return CS_OK;
}

/* Leaves *out unchanged if the author's key was erased or replaced. */
static enum cs_rc read_description(struct text_writer *w, const char *organization,
                                   const Cs__Common__SealedText *sealed, struct indexed_text *out,
                                   struct cs_err *err)
{
    const struct source *source = NULL;
    if (sealed == NULL || sealed->person_id[0] == '\0')
        return CS_OK;
    CS_AUTO_BUF text = CS_BUF_INIT(sealed->ciphertext.len);
    CS_TRY(find_source(w, organization, sealed->person_id, &source, err));
    if (source->id == 0 ||
        cs_text_open(source->key.ptr, cs_field_bytes(&sealed->nonce),
                     cs_field_bytes(&sealed->ciphertext), &text, NULL) != CS_OK ||
        text.len == 0)
        return CS_OK;
    return fold_text(w, cs_bytes(text.ptr, text.len), source->id, out, err);
}

/* Leaves the outputs unchanged if the submission is unreadable, so that one damaged record does
 * not stop the index. */
static enum cs_rc read_texts(struct text_writer *w, const Cs__Store__RequestRecord *r,
                             struct indexed_text *name, struct indexed_text *description,
                             struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    const struct source *names = NULL;
    const enum cs_rc rc =
        cs_envelope_stored(cs_field_bytes(&r->request_envelope),
                           &cs__commands__request_submitted__descriptor, w->a, &m, NULL);
    if (rc != CS_OK)
        return rc == CS_NOMEM ? no_memory(err) : CS_OK;
    const Cs__Commands__RequestSubmitted *submitted = (const Cs__Commands__RequestSubmitted *)m;
    CS_TRY(read_description(w, r->organization_id, submitted->description, description, err));
    if (submitted->artifact == NULL)
        return CS_OK;
    CS_TRY(find_source(w, r->organization_id, "", &names, err));
    return fold_text(w, cs_bytes_str(submitted->artifact->file_name), names->id, name, err);
}

enum cs_rc text_writer_add(struct text_writer *w, const Cs__Store__RequestRecord *r,
                           struct cs_err *err)
{
    struct indexed_text name = {.folded = ""};
    struct indexed_text description = {.folded = ""};
    CS_TRY(read_texts(w, r, &name, &description, err));
    if (name.source == 0 && description.source == 0 &&
        r->state >= CS__EVENTS__STATE__STATE_COMPLETED)
        return CS_OK;
    if (w->n_texts == MAX_TEXTS)
        CS_TRY(text_writer_flush(w, err));
    CS_TRY(add_fragments(w, &name, r->submitted_at_ms, err));
    CS_TRY(add_fragments(w, &description, r->submitted_at_ms, err));
    const struct cs_value row[TEXT_COLUMNS] = {CS_VT(r->organization_id),
                                               CS_VI(r->submitted_at_ms),
                                               CS_VT(r->request_id),
                                               CS_VB(cs_bytes_str(name.folded)),
                                               CS_VB(cs_bytes_str(description.folded)),
                                               CS_VI(description.source)};
    memcpy(w->texts + TEXT_COLUMNS * w->n_texts++, row, sizeof(row));
    return CS_OK;
}

/* --- erasure ---------------------------------------------------------------------------------- */

enum cs_rc text_index_erase(struct cs_db *db, struct cs_arena *a, bool *more, struct cs_err *err)
{
    static const char erased[] =
        "SELECT source FROM search_sources s WHERE author_id<>'' AND NOT EXISTS (SELECT 1 FROM "
        "users_private u WHERE u.user_id=s.author_id AND "
        "UNHEX(SHA2(u.person_key, 256))=s.key_sha256) LIMIT 1";
    int64_t source = 0;
    uint64_t texts = 0;
    uint64_t fragments = 0;
    CS_TRY(cs_query_number(db, (struct cs_query){.sql = erased}, a, &source, err));
    *more = source != 0;
    if (source == 0)
        return CS_OK;
    const struct cs_value v[] = {CS_VI(source), CS_VI(ERASE_ROWS)};
    CS_TRY(cs_db_exec(db, "UPDATE search_texts SET description='', source=0 WHERE source=? LIMIT ?",
                      v, 2, &texts, err));
    CS_TRY(cs_db_exec(db, "DELETE FROM search_fragments WHERE source=? LIMIT ?", v, 2, &fragments,
                      err));
    if (texts == ERASE_ROWS || fragments == ERASE_ROWS)
        return CS_OK;
    return cs_db_exec(db, "DELETE FROM search_sources WHERE source=?", v, 1, NULL, err);
}

/* --- probing ---------------------------------------------------------------------------------- */

/* A statement on the index entries of one organization whose fragment has a given prefix. It is
 * prepared once for all prefixes. */
struct entry_query {
    struct cs_db *db;
    struct cs_arena *a;
    struct cs_value *values; /* the sources, the bounds of the fragment, and the limit */
    size_t n_sources;
    const char *count_sql;
    const char *hours_sql;
};

/* The sources go into an IN list, because a join would not use the fragment's range. */
static enum cs_rc build_entry_query(struct entry_query *q, const char *organization,
                                    struct cs_err *err)
{
    CS_AUTO_BUF entries = CS_BUF_INIT(1 << 20);
    struct cs_rows sources;
    CS_TRY(cs_query_rows(
        q->db,
        CS_QUERY("SELECT source FROM search_sources WHERE organization_id=?", CS_VT(organization)),
        q->a, &sources, err));
    q->values = cs_arena_alloc(q->a, (sources.rows + 3) * sizeof(*q->values));
    if (q->values == NULL)
        return no_memory(err);
    CS_TRY(cs_buf_add_str(&entries, "(SELECT hour FROM search_fragments WHERE source IN (0", err));
    for (; q->n_sources < sources.rows; q->n_sources++) {
        CS_TRY(cs_buf_add_str(&entries, ",?", err));
        q->values[q->n_sources] = CS_VI(cs_cell_int(&sources, q->n_sources, 0));
    }
    CS_TRY(cs_buf_add_str(&entries, ") AND fragment BETWEEN ? AND ? LIMIT ?) entries", err));
    const char *from = cs_buf_cstr(&entries);
    if (from == NULL)
        return no_memory(err);
    q->count_sql = cs_arena_printf(q->a, "SELECT COUNT(*) FROM %s", from);
    q->hours_sql = cs_arena_printf(q->a, "SELECT DISTINCT hour FROM %s ORDER BY hour DESC", from);
    return q->count_sql != NULL && q->hours_sql != NULL ? CS_OK : no_memory(err);
}

static enum cs_rc query_entries(const struct entry_query *q, const char *sql,
                                struct cs_bytes prefix, int64_t limit, struct cs_rows *out,
                                struct cs_err *err)
{
    uint8_t *last = cs_arena_alloc(q->a, TEXT_FRAGMENT_BYTES);
    if (last == NULL)
        return no_memory(err);
    memset(last, 0xFF, TEXT_FRAGMENT_BYTES);
    memcpy(last, prefix.ptr, prefix.len);
    q->values[q->n_sources] = CS_VB(prefix);
    q->values[q->n_sources + 1] = CS_VB(cs_bytes(last, TEXT_FRAGMENT_BYTES));
    q->values[q->n_sources + 2] = CS_VI(limit);
    return cs_db_query(q->db, sql, q->values, q->n_sources + 3, q->a, out, err);
}

/* Joins adjacent hours. The last period also absorbs the hours that exceed MAX_PERIODS. */
static enum cs_rc join_hours(const struct cs_rows *hours, struct cs_arena *a,
                             struct text_periods *out, struct cs_err *err)
{
    struct text_period *periods = cs_arena_alloc(a, MAX_PERIODS * sizeof(*periods));
    size_t n = 0;
    if (periods == NULL)
        return no_memory(err);
    for (size_t i = 0; i < hours->rows; i++) {
        const int64_t from_ms = cs_cell_int(hours, i, 0) * HOUR_MS;
        if (n == MAX_PERIODS || (n > 0 && periods[n - 1].from_ms == from_ms + HOUR_MS))
            periods[n - 1].from_ms = from_ms;
        else
            periods[n++] = (struct text_period){from_ms, from_ms + HOUR_MS};
    }
    *out = (struct text_periods){.known = true, .of = periods, .n = n};
    return CS_OK;
}

/* The last fragments come first, because names tend to end with what distinguishes them. */
static enum cs_rc find_periods(const struct entry_query *q, const struct text_probe *probe,
                               struct text_periods *out, struct cs_err *err)
{
    const struct cs_bytes *rarest = NULL;
    int64_t fewest = probe->max_entries + 1;
    struct cs_rows rows;
    for (size_t i = probe->query->n_probes; i > 0 && fewest > FEW_ENTRIES; i--) {
        const struct cs_bytes *fragment = &probe->query->probes[i - 1];
        CS_TRY(query_entries(q, q->count_sql, *fragment, fewest, &rows, err));
        if (cs_cell_int(&rows, 0, 0) < fewest) {
            fewest = cs_cell_int(&rows, 0, 0);
            rarest = fragment;
        }
    }
    *out = (struct text_periods){.known = rarest != NULL};
    if (rarest == NULL || fewest == 0)
        return CS_OK;
    CS_TRY(query_entries(q, q->hours_sql, *rarest, INT32_MAX, &rows, err));
    return join_hours(&rows, q->a, out, err);
}

enum cs_rc text_index_periods(struct cs_db *db, const struct text_probe *probe, struct cs_arena *a,
                              struct text_periods *out, struct cs_err *err)
{
    struct entry_query q = {.db = db, .a = a};
    CS_TRY(build_entry_query(&q, probe->organization, err));
    const enum cs_rc rc = find_periods(&q, probe, out, err);
    cs_db_forget(db, q.count_sql);
    cs_db_forget(db, q.hours_sql);
    return rc;
}

enum cs_rc text_index_recent(struct cs_db *db, const char *organization, int64_t before_ms,
                             struct cs_arena *a, int64_t *from_ms, struct cs_err *err)
{
    return cs_query_number(db,
                           CS_QUERY("SELECT at_ms FROM search_texts FORCE INDEX (PRIMARY) WHERE "
                                    "organization=? AND at_ms<=? ORDER BY at_ms DESC LIMIT ?, 1",
                                    CS_VT(organization), CS_VI(before_ms), CS_VI(RECENT_TEXTS)),
                           a, from_ms, err);
}
