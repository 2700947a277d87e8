/* Handles GET Dashboard. Its figures cover the signing policies whose requests the caller may read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/authenticate.h"
#include "base/clock.h"
#include "codec/field.h"
#include "core/authorize.h"
#include "crypto/certificate.h"
#include "handlers.h"
#include "http/answer.h"
#include "setup_steps.h"
#include "storage/request_index.h"
#include "storage/totals_queries.h"
#include "store/schema.h"
#include "visibility.h"

#include <string.h>

enum { DEFAULT_DAYS = 30, MAX_DAYS = 90, EXPIRING_DAYS = 60, DATE_LENGTH = 10 };

struct dashboard {
    int64_t days;
    struct totals_filter filter;
    struct list_query_ids certificates; /* those that the caller's signing policies use now */
    bool reads_configuration;
    json_t *json;
};

static enum cs_rc find_readable(struct call *c, struct dashboard *d, struct cs_err *err)
{
    const struct subject nothing = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    /* A token that is restricted to signing policies covers no other id, not even the empty one. */
    const bool unrestricted = authenticate_covers_policy(c, "");
    d->filter.whole = unrestricted && authorize(c->who.user, ACTION_READ, &nothing);
    d->reads_configuration =
        unrestricted && authorize(c->who.user, ACTION_READ_CONFIGURATION, &nothing);
    CS_TRY(view_list(c->g->view, c->route.organization,
                     CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, c->a, &all, &n, err));
    const char **policies = cs_arena_alloc(c->a, (n + 1) * sizeof(*policies));
    const char **certificates = cs_arena_alloc(c->a, (n + 1) * sizeof(*certificates));
    if (policies == NULL || certificates == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++) {
        if (!may_read_requests_of(c, &all[i]))
            continue;
        policies[d->filter.policies.n++] = all[i].id;
        if (!all[i].deleted)
            certificates[d->certificates.n++] =
                ((const Cs__Config__SigningPolicy *)all[i].message)->certificate_id;
    }
    d->filter.policies.of = policies;
    d->certificates.of = certificates;
    return CS_OK;
}

/* --- statistics ------------------------------------------------------------------------------- */

static json_t *day_json(int64_t hour, const struct request_totals *t)
{
    json_t *time = answer_time(hour * HOUR_MS);
    json_t *day = json_pack(
        "{s:s#,s:I,s:I,s:I,s:I}", "date", json_string_value(time), (int)DATE_LENGTH, "completed",
        (json_int_t)t->of[TOTAL_COMPLETED], "failed", (json_int_t)t->of[TOTAL_FAILED], "denied",
        (json_int_t)t->of[TOTAL_DENIED], "canceled", (json_int_t)t->of[TOTAL_CANCELED]);
    json_decref(time);
    return day;
}

static void add_totals(struct request_totals *sum, const struct request_totals *more)
{
    for (size_t i = 0; i < TOTALS; i++)
        sum->of[i] += more->of[i];
}

static json_t *days_json(const struct dashboard *d, const struct totals_rows *rows)
{
    json_t *days = json_array();
    size_t next = 0;
    for (int64_t i = 0; i < d->days; i++) {
        const int64_t hour = d->filter.first_hour + i * DAY_HOURS;
        struct request_totals sum = {{0}};
        for (; next < rows->n && rows->of[next].hour <= hour; next++)
            add_totals(&sum, &rows->of[next].totals);
        json_array_append_new(days, day_json(hour, &sum));
    }
    return days;
}

static json_t *approval_json(const struct totals_rows *rows)
{
    struct request_totals sum = {{0}};
    json_t *buckets = json_array();
    int64_t approved = 0;
    for (size_t i = 0; i < rows->n; i++)
        add_totals(&sum, &rows->of[i].totals);
    for (int i = 0; i < APPROVAL_BUCKETS; i++) {
        json_t *bucket = json_pack("{s:I}", "requests", (json_int_t)sum.of[TOTAL_APPROVED + i]);
        if (request_totals_bucket_ms(i) != 0)
            json_object_set_new(bucket, "upToSeconds",
                                json_integer(request_totals_bucket_ms(i) / 1000));
        json_array_append_new(buckets, bucket);
        approved += sum.of[TOTAL_APPROVED + i];
    }
    json_t *j = json_pack("{s:I,s:o}", "requests", (json_int_t)approved, "buckets", buckets);
    if (approved > 0)
        json_object_set_new(j, "averageSeconds",
                            json_integer(sum.of[TOTAL_APPROVAL_MS] / approved / 1000));
    return j;
}

static json_t *certificate_json(const struct view_entity *e)
{
    return json_pack("{s:s,s:s}", "certificateSlug", e->slug, "certificateName",
                     ((const Cs__Config__Certificate *)e->message)->name);
}

static json_t *signed_json(const struct view_entity *certificates, size_t n,
                           const struct totals_rows *rows)
{
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++) {
        int64_t completed = 0;
        for (size_t k = 0; k < rows->n; k++) {
            if (strcmp(rows->of[k].certificate_id, certificates[i].id) == 0)
                completed += rows->of[k].totals.of[TOTAL_COMPLETED];
        }
        if (completed == 0)
            continue;
        json_t *j = certificate_json(&certificates[i]);
        json_object_set_new(j, "completed", json_integer(completed));
        json_array_append_new(list, j);
    }
    return list;
}

static enum cs_rc add_statistics(struct call *c, const struct dashboard *d,
                                 const struct view_entity *certificates, size_t n,
                                 struct cs_err *err)
{
    struct totals_rows rows = {0};
    bool migrated = false;
    bool complete = false;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_REQUEST_INDEX, c->a, &migrated, err));
    if (!migrated || (!d->filter.whole && d->filter.policies.n == 0))
        return CS_OK;
    CS_TRY(request_index_covers(c->db, c->route.organization, d->filter.first_hour * HOUR_MS, c->a,
                                &complete, err));
    CS_TRY(totals_query_days(c->db, &d->filter, c->a, &rows, err));
    json_object_set_new(d->json, "statistics",
                        json_pack("{s:b,s:o,s:o,s:o}", "complete", complete, "days",
                                  days_json(d, &rows), "timeToApproval", approval_json(&rows),
                                  "certificates", signed_json(certificates, n, &rows)));
    return CS_OK;
}

/* --- expiring certificates -------------------------------------------------------------------- */

static bool is_in_use(const struct dashboard *d, const char *certificate_id)
{
    for (size_t i = 0; i < d->certificates.n; i++) {
        if (strcmp(d->certificates.of[i], certificate_id) == 0)
            return true;
    }
    return false;
}

/* An expired certificate stays on the list for EXPIRING_DAYS, and while a signing policy uses it.
 */
static json_t *expiring_json(const struct dashboard *d, const struct view_entity *certificates,
                             size_t n)
{
    const int64_t now_ms = cs_now_ms();
    const int64_t window_ms = (int64_t)EXPIRING_DAYS * DAY_HOURS * HOUR_MS;
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++) {
        const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)certificates[i].message;
        const bool used = is_in_use(d, certificates[i].id);
        struct cs_certificate_facts facts;
        if (certificates[i].deleted || m->n_chain == 0 || m->revoked_ms != 0 ||
            !(used || d->reads_configuration) ||
            cs_certificate_describe(cs_field_bytes(&m->chain[0]), &facts, NULL) != CS_OK ||
            facts.not_after_ms > now_ms + window_ms ||
            (!used && facts.not_after_ms < now_ms - window_ms))
            continue;
        json_t *j = certificate_json(&certificates[i]);
        json_object_set_new(j, "notAfter", answer_time(facts.not_after_ms));
        json_object_set_new(j, "hasSuccessor", json_boolean(m->successor_id[0] != '\0'));
        json_array_append_new(list, j);
    }
    return list;
}

static enum cs_rc fill_dashboard(struct call *c, struct dashboard *d, struct cs_err *err)
{
    struct view_entity *certificates = NULL;
    size_t n = 0;
    int64_t pending = 0;
    CS_TRY(find_readable(c, d, err));
    CS_TRY(view_list(c->g->view, c->route.organization, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                     c->a, &certificates, &n, err));
    CS_TRY(totals_query_pending(c->db, &d->filter, c->a, &pending, err));
    json_object_set_new(d->json, "pendingApprovals", json_integer(pending));
    json_object_set_new(d->json, "expiringCertificates", expiring_json(d, certificates, n));
    CS_TRY(add_statistics(c, d, certificates, n, err));
    return d->reads_configuration ? setup_steps_add(c, d->json, err) : CS_OK;
}

void handle_dashboard(struct call *c)
{
    struct cs_err err = {0};
    struct dashboard d = {.filter.organization = c->route.organization};
    if (!query_number(http_query(c->http, "days"), 1, MAX_DAYS, DEFAULT_DAYS, &d.days)) {
        answer_problem(c, 400, "query.value", "days", "days: must be a number from 1 to %d",
                       MAX_DAYS);
        return;
    }
    d.filter.first_hour = (cs_now_ms() / HOUR_MS / DAY_HOURS - (d.days - 1)) * DAY_HOURS;
    d.json = json_object();
    err.rc = fill_dashboard(c, &d, &err);
    if (err.rc == CS_OK) {
        answer_json(c, 200, d.json);
        return;
    }
    json_decref(d.json);
    answer_error(c, &err);
}
