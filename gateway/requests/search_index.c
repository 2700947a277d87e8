/* Indexes the file names of new requests; see search_index.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "search_index.h"

#include "base/log.h"
#include "core/search_terms.h"
#include "requests.h"

enum { AT_ONCE = 200, COLUMNS = 4, EVERY_MS = 1000, LATER_MS = 60000, ARENA = 64 << 20 };

/* The search terms of a batch of requests, and the requests to mark as indexed. */
struct rows {
    struct cs_value *words;
    size_t n_words;
    struct cs_value ended[AT_ONCE];
    size_t n_ended;
    struct cs_value
        open[AT_ONCE]; /* updated singly: the scheduler locks these rows in its own order */
    size_t n_open;
};

static enum cs_rc add_words(struct rows *to, struct cs_bytes record, struct cs_arena *a,
                            struct cs_err *err)
{
    struct found_request f;
    char(*words)[SEARCH_TERM_SIZE] = cs_arena_alloc(a, SEARCH_TERMS_MAX * sizeof(*words));
    if (words == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    CS_TRY(request_open(record, a, &f, err));
    const size_t n = search_terms_split(
        f.request->artifact == NULL ? "" : f.request->artifact->file_name, 1, words);
    for (size_t i = 0; i < n; i++) {
        struct cs_value *v = to->words + COLUMNS * to->n_words++;
        v[0] = CS_VT(f.r->request_id);
        v[1] = CS_VT(words[i]);
        v[2] = CS_VT(f.r->organization_id);
        v[3] = CS_VI(f.r->submitted_at_ms);
    }
    if (request_final(f.r->state))
        to->ended[to->n_ended++] = CS_VT(f.r->request_id);
    else
        to->open[to->n_open++] = CS_VT(f.r->request_id);
    return CS_OK;
}

static enum cs_rc index_batch(struct cs_db *db, struct cs_arena *a, size_t *n, struct cs_err *err)
{
    static const char done[] = "UPDATE requests SET worded=TRUE WHERE request_id=?";
    struct cs_rows rows;
    struct rows all = {.n_words = 0};
    CS_TRY(cs_db_query(db,
                       "SELECT record FROM requests FORCE INDEX (by_worded) WHERE worded=FALSE "
                       "LIMIT 200",
                       NULL, 0, a, &rows, err));
    all.words =
        cs_arena_alloc(a, (rows.rows * SEARCH_TERMS_MAX * COLUMNS + 1) * sizeof(*all.words));
    if (all.words == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    for (size_t i = 0; i < rows.rows; i++)
        CS_TRY(add_words(&all, cs_cell(&rows, i, 0), a, err));
    *n = rows.rows;
    CS_TRY(cs_db_exec_rows(db,
                           "INSERT IGNORE INTO request_words(request, word, organization, at_ms) "
                           "VALUES(?,?,?,?)",
                           &(struct cs_table){all.words, all.n_words, COLUMNS}, NULL, err));
    for (size_t i = 0; i < all.n_open; i++)
        CS_TRY(cs_db_exec(db, done, &all.open[i], 1, NULL, err));
    return cs_db_exec_rows(db, done, &(struct cs_table){all.ended, all.n_ended, 1}, NULL, err);
}

int64_t search_index_tick(void *gateway)
{
    struct gateway *g = gateway;
    struct cs_arena *a = cs_arena_new(ARENA);
    struct cs_err err = {0};
    size_t n = AT_ONCE;
    while (a != NULL && n == AT_ONCE && err.rc == CS_OK && !atomic_load(&g->stop)) {
        struct cs_db *db = NULL;
        cs_arena_reset(a);
        err.rc = dbpool_take(g->db, &db, &err);
        if (err.rc == CS_OK)
            err.rc = index_batch(db, a, &n, &err);
        dbpool_give(g->db, db);
    }
    cs_arena_free(a);
    if (err.rc == CS_OK)
        return EVERY_MS;
    cs_log_info("words.later", CS_KERR(&err)); /* such as a database without 007_uploads.sql */
    return LATER_MS;
}
