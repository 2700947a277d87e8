/* Measures the database time of the dashboard and of text search; see bench_search.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "bench_search.h"

#include "base/clock.h"
#include "bench_fill.h"
#include "storage/request_index.h"
#include "storage/totals_queries.h"
#include "store/schema.h"

#include <stdlib.h>

enum { ROUNDS = 7, LIMIT = 101, ARENA = 256 << 20 };

/* A search if 'text' is set, the dashboard if 'days' is set, and otherwise a plain list page. */
struct measurement {
    const char *name;
    const char *text;
    int64_t days;
    size_t policies; /* how many the user may read; 0: the whole organization */
};

struct search_bench {
    struct cs_db *db;
    struct cs_arena *a;
    char organization[CS_UUID_TEXT];
    const char *const *policies;
    size_t rows; /* of the last call */
};

/* Runs the statements of gateway/requests/dashboard.c. */
static enum cs_rc read_dashboard(struct search_bench *b, const struct measurement *m,
                                 struct cs_err *err)
{
    const struct totals_filter filter = {
        .organization = b->organization,
        .whole = m->policies == 0,
        .policies = {b->policies, m->policies},
        .first_hour = (cs_now_ms() / HOUR_MS / DAY_HOURS - (m->days - 1)) * DAY_HOURS};
    struct totals_rows rows;
    int64_t pending = 0;
    bool found = false;
    CS_TRY(totals_query_pending(b->db, &filter, b->a, &pending, err));
    CS_TRY(cs_schema_has(b->db, CS_FEATURE_REQUEST_INDEX, b->a, &found, err));
    CS_TRY(request_index_covers(b->db, b->organization, filter.first_hour * HOUR_MS, b->a, &found,
                                err));
    CS_TRY(totals_query_days(b->db, &filter, b->a, &rows, err));
    b->rows = rows.n;
    return totals_query_has_signed(b->db, b->organization, b->a, &found, err);
}

/* Runs the statements of gateway/requests/list.c. */
static enum cs_rc read_list(struct search_bench *b, const struct measurement *m, struct cs_err *err)
{
    struct list_query q = {.organization = b->organization,
                           .whole = m->policies == 0,
                           .policies = {b->policies, m->policies},
                           .before.at_ms = INT64_MAX,
                           .limit = LIMIT,
                           .migrated = true};
    struct text_query text;
    struct cs_rows rows;
    bool found = false;
    if (m->text != NULL && text_query_parse(m->text, &text)) {
        q.text = &text;
        CS_TRY(cs_schema_has(b->db, CS_FEATURE_REQUEST_INDEX, b->a, &found, err));
        CS_TRY(request_index_covers(b->db, b->organization, 0, b->a, &found, err));
    }
    CS_TRY(list_query_run(b->db, &q, b->a, &rows, err));
    b->rows = rows.rows;
    return CS_OK;
}

static enum cs_rc time_call(struct search_bench *b, const struct measurement *m, double *ms,
                            struct cs_err *err)
{
    cs_arena_reset(b->a);
    const int64_t began_us = cs_monotonic_us();
    CS_TRY(m->days != 0 ? read_dashboard(b, m, err) : read_list(b, m, err));
    *ms = (double)(cs_monotonic_us() - began_us) / 1000;
    return CS_OK;
}

static int compare_doubles(const void *a, const void *b)
{
    const double x = *(const double *)a;
    const double y = *(const double *)b;
    return x < y ? -1 : x > y;
}

static double median(double values[ROUNDS])
{
    qsort(values, ROUNDS, sizeof(*values), compare_doubles);
    return values[ROUNDS / 2];
}

static enum cs_rc measure(struct search_bench *b, const struct measurement *m, struct cs_err *err)
{
    static const struct measurement plain = {.name = "plain"};
    double ours[ROUNDS];
    double baseline[ROUNDS];
    double ratios[ROUNDS];
    for (size_t i = 0; i < ROUNDS; i++) {
        CS_TRY(time_call(b, &plain, &baseline[i], err));
        CS_TRY(time_call(b, m, &ours[i], err));
        ratios[i] = ours[i] / baseline[i];
    }
    printf("\"%s\": {\"ms\": %.1f, \"list_ms\": %.1f, \"ratio\": %.1f, \"rows\": %zu}", m->name,
           median(ours), median(baseline), median(ratios), b->rows);
    return CS_OK;
}

/* Indexes all requests, as a gateway does after the upgrade, but without its pauses. */
static enum cs_rc build_index(const struct search_bench *b, struct cs_err *err)
{
    struct request_index index = {.before_ms = 0};
    const int64_t began_ms = cs_monotonic_ms();
    for (bool more = true; more || index.organization[0] != '\0';)
        CS_TRY(request_index_run(&index, b->db, b->a, &more, err));
    printf("\"index_s\": %.1f, ", (double)(cs_monotonic_ms() - began_ms) / 1000);
    return CS_OK;
}

enum cs_rc bench_search_run(struct cs_db *db, const char *const *policies, struct cs_err *err)
{
    static const struct measurement all[] = {
        {.name = "dashboard", .days = 30},
        {.name = "dashboard, 90 days", .days = 90},
        {.name = "dashboard, 4 policies", .days = 30, .policies = 4},
        {.name = "dashboard, 200 policies", .days = 30, .policies = FILL_POLICIES},
        {.name = "a substring of 20 names", .text = "eyes"},
        {.name = "a substring of nothing", .text = "nowhere"},
        {.name = "a version that does not exist", .text = "setup-7.3.99999"},
        {.name = "a substring of every name", .text = "etup"},
        {.name = "one letter", .text = "e"},
        {.name = "a substring of a year ago", .text = "ncient"},
        {.name = "a build number", .text = ".4711."},
        {.name = "a word of many descriptions", .text = "nightly"},
        {.name = "a common and a rare word", .text = "exe eyes"},
        {.name = "an id prefix", .text = "000000"},
        {.name = "every name, 4 policies", .text = "etup", .policies = 4},
        {.name = "every name, 200 policies", .text = "etup", .policies = FILL_POLICIES},
        {.name = "nothing, 200 policies", .text = "nowhere", .policies = FILL_POLICIES}};
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct search_bench b = {.db = db, .a = a, .policies = policies};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    fill_id('o', 0, b.organization);
    CS_TRY(build_index(&b, err));
    printf("\"dashboard_and_search\": {");
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        printf("%s", i == 0 ? "" : ", ");
        CS_TRY(measure(&b, &all[i], err));
    }
    printf("}");
    return CS_OK;
}
