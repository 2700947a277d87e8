/* Measures the database time for pages of the request list and for each retention step.
 * SPDX-License-Identifier: Apache-2.0 */

/* Usage: bench-lists SOCKET DIRECTORY, on a database that bench-fill has filled. Page queries
 * alternate with a lookup of 100 rows by primary key, which serves as the baseline
 * ("yardstick"). The last line of standard output is JSON. */
#include "adapter/fsblob/fsblob.h"
#include "bench_fill.h"
#include "bench_search.h"
#include "mail/deliveries.h"
#include "storage/list_query.h"
#include "storage/retention.h"
#include "txn/retention.h"

#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ROUNDS = 5, ARENA = 64 << 20, STEPS = 300, POLICIES = 1000, LIMIT = 101 };

struct bench {
    struct cs_db *db;
    struct cs_arena *a;
    struct retention retention;
    char organization[CS_UUID_TEXT];
    char ids[POLICIES][CS_UUID_TEXT];
    const char *policies[POLICIES];
    int64_t oldest_ms;
    int64_t newest_ms;
    double yardstick[4096]; /* milliseconds */
    size_t n_yardstick;
    double slowest;
    double typical[256]; /* median time of each page */
    size_t n_typical;
};

static int by_size(const void *a, const void *b)
{
    const double x = *(const double *)a;
    const double y = *(const double *)b;
    return x < y ? -1 : x > y;
}

static double median(double *v, size_t n)
{
    qsort(v, n, sizeof(*v), by_size);
    return n == 0 ? 0 : v[n / 2];
}

static double since(int64_t began_us)
{
    return (double)(cs_monotonic_us() - began_us) / 1000;
}

/* Times the baseline: reading 100 rows by primary key, from a random position. */
static enum cs_rc measure_baseline(struct bench *b, struct cs_err *err)
{
    struct cs_rows rows;
    char from[CS_UUID_TEXT];
    cs_uuid_random(from);
    const struct cs_value v[] = {CS_VT(from)};
    cs_arena_reset(b->a);
    const int64_t began = cs_monotonic_us();
    CS_TRY(cs_db_query(b->db,
                       "SELECT record, submitted_at_ms, request_id FROM requests WHERE "
                       "request_id>=? ORDER BY request_id LIMIT 100",
                       v, 1, b->a, &rows, err));
    if (b->n_yardstick < sizeof(b->yardstick) / sizeof(b->yardstick[0]))
        b->yardstick[b->n_yardstick++] = since(began);
    return CS_OK;
}

static enum cs_rc measure_page(struct bench *b, struct list_query *q, int64_t at_ms,
                               struct cs_err *err)
{
    double ms[ROUNDS];
    for (size_t i = 0; i < ROUNDS; i++) {
        struct cs_rows rows;
        /* Except for the first page, each round reads rows that have not been read before. */
        const int64_t hours = (int64_t)(b->n_typical * ROUNDS + i);
        q->before.at_ms = at_ms == INT64_MAX ? at_ms : at_ms + hours * 3600000;
        CS_TRY(measure_baseline(b, err));
        cs_arena_reset(b->a);
        const int64_t began = cs_monotonic_us();
        CS_TRY(list_query_run(b->db, q, b->a, &rows, err));
        ms[i] = since(began);
        b->slowest = ms[i] > b->slowest ? ms[i] : b->slowest;
    }
    b->typical[b->n_typical] = median(ms, ROUNDS);
    printf("%s%.1f", at_ms == INT64_MAX ? "" : ", ", b->typical[b->n_typical++]);
    return CS_OK;
}

static enum cs_rc measure(struct bench *b, const char *name, struct list_query q,
                          struct cs_err *err)
{
    q.organization = b->organization;
    q.limit = LIMIT;
    q.migrated = true;
    printf("%s\"%s\": [", b->n_typical == 0 ? "" : ", ", name);
    CS_TRY(measure_page(b, &q, INT64_MAX, err));
    CS_TRY(measure_page(b, &q, (b->oldest_ms + b->newest_ms) / 2, err));
    CS_TRY(measure_page(b, &q, b->oldest_ms + 1000, err));
    printf("]");
    return CS_OK;
}

static enum cs_rc measure_lists(struct bench *b, struct cs_err *err)
{
    enum { COMPLETED = 1 << 7, FAILED = 1 << 8, APPROVAL = 1 << 4, PROGRESS = 0x6e };
    char user[CS_UUID_TEXT];
    char rare[CS_UUID_TEXT];
    uint8_t file[32] = {0};
    fill_id('u', 0, user);
    fill_id('u', FILL_RARE_USER, rare);
    for (uint64_t k = 0; k < 4; k++)
        memcpy(file + 8 * k, &k, 8);
    const struct list_query_ids every = {b->policies, FILL_POLICIES};
    const struct list_query_ids many = {b->policies, 64};
    const struct list_query_ids project = {b->policies, FILL_POLICIES_OF_PROJECT};
    const struct list_query_ids one = {b->policies, 1};
    const struct list_query_ids few = {b->policies + FILL_RARE_POLICY, 1};
    const struct list_query_ids quiet = {b->policies + FILL_RARE_POLICY, 200};
    const struct list_query_ids thousand = {b->policies, POLICIES};
    static const char *const words[] = {"setup", "seldom", "ancient"};
    const struct {
        const char *name;
        struct list_query q;
    } all[] = {
        {"all", {.whole = true}},
        {"completed", {.whole = true, .states = COMPLETED}},
        {"failed", {.whole = true, .states = FAILED}},
        {"waiting for approval", {.whole = true, .states = APPROVAL}},
        {"in progress", {.whole = true, .states = PROGRESS}},
        {"a file that came often", {.whole = true, .sha256 = file}},
        {"that file, failed", {.whole = true, .sha256 = file, .states = FAILED}},
        {"a project", {.policies = project}},
        {"a policy", {.policies = one}},
        {"a policy, failed", {.policies = one, .states = FAILED}},
        {"a policy with 20 requests", {.policies = few}},
        {"who reads a project", {.policies = project, .submitter = user, .own_of_any = true}},
        {"who reads 64 policies", {.policies = many, .submitter = user, .own_of_any = true}},
        {"who reads 200 policies", {.policies = every, .submitter = user, .own_of_any = true}},
        {"200 policies, failed", {.policies = every, .states = FAILED}},
        {"200 policies with 20 requests", {.policies = quiet}},
        {"1,000 policies", {.policies = thousand}},
        {"who sees only his own", {.submitter = user, .own_of_any = true}},
        {"who has 20 of his own", {.submitter = rare, .own_of_any = true}},
        {"signed on the last day", {.whole = true, .signed_ms = b->newest_ms - 86400000}},
        {"signed ever, 64 policies", {.policies = many, .signed_ms = 1}},
        {"signed ever, a policy with 20 requests", {.policies = few, .signed_ms = 1}},
        {"a word of every file", {.whole = true, .words = {words, 1}}},
        {"a word of 20 files", {.whole = true, .words = {words + 1, 1}}},
        {"a word of a year ago", {.whole = true, .words = {words + 2, 1}}},
        {"two words, 64 policies", {.policies = many, .words = {words, 2}}}};
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
        CS_TRY(measure(b, all[i].name, all[i].q, err));
    return CS_OK;
}

/* --- Retention steps ------------------------------------------------------------------------- */

typedef enum cs_rc stepper(struct bench *b, bool *more, struct cs_err *err);

static enum cs_rc purge(struct bench *b, bool *more, struct cs_err *err)
{
    return retention_artifacts(&b->retention, more, err);
}

static enum cs_rc submissions(struct bench *b, bool *more, struct cs_err *err)
{
    return retention_submissions(&b->retention, more, err);
}

static enum cs_rc inbox(struct bench *b, bool *more, struct cs_err *err)
{
    uint64_t n = 0;
    CS_TRY(retention_delete_inbox(b->db, b->retention.now_ms, -1, &n, err));
    *more = n == RETENTION_STEP_ROWS;
    return CS_OK;
}

static enum cs_rc invitations(struct bench *b, bool *more, struct cs_err *err)
{
    uint64_t n = 0;
    cs_arena_reset(b->a);
    CS_TRY(retention_delete_invitations(b->db, b->retention.now_ms, b->a, &n, err));
    *more = n == RETENTION_STEP_ROWS;
    return CS_OK;
}

static enum cs_rc deliveries(struct bench *b, bool *more, struct cs_err *err)
{
    uint64_t n = 0;
    CS_TRY(deliveries_forget(b->db, &n, err));
    *more = n == DELIVERIES_FORGOTTEN;
    return CS_OK;
}

static enum cs_rc measure_steps(struct bench *b, struct cs_err *err)
{
    static const struct {
        const char *name;
        stepper *step;
    } all[] = {{"purge", purge},
               {"submissions", submissions},
               {"inbox", inbox},
               {"invitations", invitations},
               {"deliveries", deliveries}};
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        double ms[STEPS];
        size_t n = 0;
        for (bool more = true; more && n < STEPS; n++) {
            const int64_t began = cs_monotonic_us();
            CS_TRY(all[i].step(b, &more, err));
            ms[n] = since(began);
        }
        b->typical[b->n_typical++] = median(ms, n);
        printf("%s\"%s\": {\"steps\": %zu, \"p50\": %.1f, \"p95\": %.1f, \"most\": %.1f}",
               i == 0 ? "" : ", ", all[i].name, n, ms[n / 2], ms[n * 95 / 100], ms[n - 1]);
    }
    return CS_OK;
}

/* Indexes three search terms: one for all requests, one for about 20, and one for the oldest
 * twentieth. */
static enum cs_rc add_search_terms(struct bench *b, struct cs_err *err)
{
    char rare[CS_UUID_TEXT];
    fill_id('s', FILL_RARE_POLICY, rare);
    const struct cs_value few[] = {CS_VT(rare)};
    const struct cs_value old[] = {CS_VI(b->oldest_ms + (b->newest_ms - b->oldest_ms) / 20)};
    CS_TRY(cs_db_exec(b->db,
                      "INSERT IGNORE INTO request_words SELECT request_id, 'setup', "
                      "organization_id, submitted_at_ms FROM requests",
                      NULL, 0, NULL, err));
    CS_TRY(cs_db_exec(b->db,
                      "INSERT IGNORE INTO request_words SELECT request_id, 'seldom', "
                      "organization_id, submitted_at_ms FROM requests WHERE policy_id=?",
                      few, 1, NULL, err));
    return cs_db_exec(b->db,
                      "INSERT IGNORE INTO request_words SELECT request_id, 'ancient', "
                      "organization_id, submitted_at_ms FROM requests WHERE submitted_at_ms<?",
                      old, 1, NULL, err);
}

static enum cs_rc prepare(struct bench *b, const char *socket, struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_db_options o = {.socket = socket,
                                    .user = "countersign",
                                    .database = "countersign",
                                    .allow_weak = true,
                                    .answer_s = 600};
    fill_id('o', 0, b->organization);
    for (unsigned i = 0; i < POLICIES; i++) {
        fill_id('s', i, b->ids[i]);
        b->policies[i] = b->ids[i];
    }
    CS_TRY(cs_db_open(&o, &b->db, err));
    const struct cs_value v[] = {CS_VT(b->organization), CS_VT(b->organization)};
    CS_TRY(cs_db_query(b->db,
                       "SELECT (SELECT MIN(submitted_at_ms) FROM requests WHERE "
                       "organization_id=?), (SELECT MAX(submitted_at_ms) FROM requests WHERE "
                       "organization_id=?)",
                       v, 2, b->a, &rows, err));
    b->oldest_ms = cs_cell_int(&rows, 0, 0);
    b->newest_ms = cs_cell_int(&rows, 0, 1);
    return CS_OK;
}

static enum cs_rc run(struct bench *b, const char *socket, const char *directory,
                      struct cs_err *err)
{
    CS_AUTO(cs_blobs) blobs = NULL;
    CS_TRY(prepare(b, socket, err));
    CS_TRY(cs_blobs_open(directory, &blobs, err));
    b->retention = (struct retention){.db = b->db,
                                      .blobs = blobs,
                                      .a = b->a,
                                      .artifacts_ms = (int64_t)90 * 86400000,
                                      .now_ms = cs_now_ms()};
    CS_TRY(add_search_terms(b, err));
    printf("{\"pages_ms\": {");
    CS_TRY(measure_lists(b, err));
    printf("}, ");
    CS_TRY(bench_search_run(b->db, b->policies, err));
    printf(", \"steps_ms\": {");
    CS_TRY(measure_steps(b, err));
    qsort(b->typical, b->n_typical, sizeof(double), by_size);
    printf("}, \"worst_median\": %.2f, \"slowest_page\": %.1f, \"yardstick\": %.2f}\n",
           b->typical[b->n_typical - 1], b->slowest, median(b->yardstick, b->n_yardstick));
    return CS_OK;
}

int main(int argc, char **argv)
{
    static struct bench b;
    struct cs_err err = {0};
    if (argc != 3) {
        fprintf(stderr, "usage: bench-lists SOCKET DIRECTORY\n");
        return 64;
    }
    b.a = cs_arena_new(ARENA);
    const enum cs_rc rc =
        b.a == NULL ? cs_err_set(&err, CS_NOMEM, "no memory") : run(&b, argv[1], argv[2], &err);
    cs_db_close(b.db);
    cs_arena_free(b.a);
    if (rc != CS_OK)
        fprintf(stderr, "bench-lists: %s\n", err.msg);
    return rc == CS_OK ? 0 : 1;
}
