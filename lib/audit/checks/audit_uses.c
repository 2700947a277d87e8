/* Counting key uses; see audit_uses.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_uses.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/uses.h"
#include "crypto/hash.h"

#include "proto/common.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { KEY = 320, SERIES = 24 };
enum kind { ANNOUNCED, MADE, COMPLETED, FINAL, CLOSED /* announced, and done */ };

enum cs_rc audit_uses_init(struct audit_uses *u, struct audit_report *report, struct cs_err *err)
{
    *u = (struct audit_uses){.report = report,
                             .uses = audit_disk_sort_new(),
                             .jobs = audit_disk_sort_new(),
                             .finals = audit_disk_sort_new()};
    if (u->uses == NULL || u->jobs == NULL || u->finals == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return CS_OK;
}

void audit_uses_done(struct audit_uses *u)
{
    audit_disk_sort_free(u->uses);
    audit_disk_sort_free(u->jobs);
    audit_disk_sort_free(u->finals);
}

/* Series, then number: the ledger hands a series out in the order of its numbers. */
static enum cs_rc use_key(const struct cs_use *n, uint8_t out[AUDIT_DISK_SORT_KEY],
                          struct cs_err *err)
{
    char hex[2 * CS_SHA256_SIZE + 1] = "";
    char series[KEY];
    if (n->key_spki_sha256.len == CS_SHA256_SIZE)
        cs_hex_encode(n->key_spki_sha256.ptr, n->key_spki_sha256.len, hex);
    CS_TRY(cs_strf(series, sizeof(series), err, "%s %.40s", hex, n->boot));
    audit_disk_sort_key(series, out);
    for (unsigned i = 0; i < 8; i++)
        out[SERIES + i] = (uint8_t)(n->number >> (56 - 8 * i));
    return CS_OK;
}

static uint64_t number_of(const struct audit_mark *m)
{
    uint64_t n = 0;
    for (unsigned i = 0; i < 8; i++)
        n = n << 8 | m->key[SERIES + i];
    return n;
}

static enum cs_rc note_use(struct audit_uses *u, const struct audit_place *where,
                           const struct cs_event *e, const struct cs_use *n, enum kind kind,
                           struct cs_err *err)
{
    struct audit_mark m = {.kind = (uint8_t)kind, .at_ms = e->header->occurred_at_ms};
    char what[KEY];
    CS_TRY(use_key(n, m.key, err));
    CS_TRY(cs_strf(what, sizeof(what), err, "%.100s %.100s", n->job_id, n->item_id));
    m.detail = audit_disk_sort_detail(what);
    return audit_disk_sort_add(u->uses, &m, where, err);
}

static enum cs_rc note_job(struct audit_uses *u, const struct audit_place *where,
                           const struct cs_event *e, const char *job, enum kind kind,
                           struct cs_err *err)
{
    struct audit_mark mark = {.kind = (uint8_t)kind, .at_ms = e->header->occurred_at_ms};
    audit_disk_sort_key(job, mark.key);
    return audit_disk_sort_add(u->jobs, &mark, where, err);
}

static enum cs_rc started(struct audit_uses *u, const struct audit_place *where,
                          const struct cs_event *e, struct cs_err *err)
{
    struct cs_use use;
    size_t job = SIZE_MAX;
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use); job = use.job) {
        CS_TRY(note_use(u, where, e, &use, ANNOUNCED, err));
        if (use.job != job)
            CS_TRY(note_job(u, where, e, use.job_id, ANNOUNCED, err));
    }
    return CS_OK;
}

static enum cs_rc made(struct audit_uses *u, const struct audit_place *where,
                       const struct cs_event *e, struct cs_err *err)
{
    struct cs_use use;
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use);)
        CS_TRY(note_use(u, where, e, &use, MADE, err));
    return CS_OK;
}

/* Announced for a certificate request: no job of signing follows. */
static enum cs_rc making(struct audit_uses *u, const struct audit_place *where,
                         const struct cs_event *e, struct cs_err *err)
{
    struct cs_use use;
    for (struct cs_uses at = {0}; cs_uses_next(e->message, &at, &use);)
        CS_TRY(note_use(u, where, e, &use, ANNOUNCED, err));
    return CS_OK;
}

static enum cs_rc completed(struct audit_uses *u, const struct audit_place *where,
                            const struct cs_event *e, struct cs_err *err)
{
    const Cs__Results__SigningCompleted *m = (const Cs__Results__SigningCompleted *)e->message;
    if (m->verified_only) /* the scheduler checks that its result is the submitted artifact */
        return CS_OK;
    return note_job(u, where, e, m->job_id, COMPLETED, err);
}

static bool is_final(Cs__Events__State s)
{
    return s == CS__EVENTS__STATE__STATE_COMPLETED || s == CS__EVENTS__STATE__STATE_FAILED ||
           s == CS__EVENTS__STATE__STATE_DENIED || s == CS__EVENTS__STATE__STATE_CANCELED ||
           s == CS__EVENTS__STATE__STATE_EXPIRED;
}

static enum cs_rc changed(struct audit_uses *u, const struct audit_place *where,
                          const struct cs_event *e, struct cs_err *err)
{
    const Cs__Events__RequestStateChanged *m = (const Cs__Events__RequestStateChanged *)e->message;
    struct audit_mark mark = {.kind = FINAL, .at_ms = e->header->occurred_at_ms};
    if (!is_final(m->state))
        return CS_OK;
    u->finished = u->finished || (u->request != NULL && strcmp(u->request, m->request_id) == 0);
    audit_disk_sort_key(m->request_id, mark.key);
    mark.detail = audit_disk_sort_detail(e->header->event_id);
    return audit_disk_sort_add(u->finals, &mark, where, err);
}

enum cs_rc audit_uses_event(struct audit_uses *u, const struct audit_place *where,
                            const struct cs_event *e, struct cs_err *err)
{
    static const struct {
        const char *type;
        enum cs_rc (*fn)(struct audit_uses *, const struct audit_place *, const struct cs_event *,
                         struct cs_err *);
    } rows[] = {
        {"cs.results.SigningStarted", started},     {"cs.results.SignatureMade", made},
        {"cs.results.KeyMaking", making},           {"cs.results.KeyMade", made},
        {"cs.results.SigningCompleted", completed}, {"cs.events.RequestStateChanged", changed}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (strcmp(rows[i].type, e->type->name) == 0)
            return rows[i].fn(u, where, e, err);
    }
    return CS_OK;
}

/* --- the end ---------------------------------------------------------------------------------- */

/* What is known of the marks of one key so far. */
struct group {
    bool begun;
    bool announced;
    bool done; /* made, or completed */
    uint64_t detail;
    struct audit_mark announcement;
    struct audit_mark what_was_done;
    bool follows; /* its number is the one after the last, and that is settled */
};

struct ending {
    struct audit_uses *u;
    int64_t settled_ms;
    struct group g;
    /* Of the series of uses. */
    uint8_t series[SERIES];
    uint64_t whole; /* every number up to it was announced */
    bool hole_told;
    bool any_series;
};

/* Numbers of one series may come by several partitions: the hole counts once the use after it is
 * settled. */
static void judge_number(struct ending *e, const struct audit_mark *m)
{
    const uint64_t n = number_of(m);
    if (!e->any_series || memcmp(e->series, m->key, SERIES) != 0) {
        memcpy(e->series, m->key, SERIES);
        e->any_series = true;
        e->whole = 0;
        e->hole_told = false;
    }
    /* Uses that follow each other may be in different partitions: of one Kafka took more. */
    while (e->u->recovered != NULL && e->whole + 1 < n && m->at_ms < e->settled_ms &&
           audit_declared_loss_explain_event(e->u->recovered, "cs.results.SigningStarted"))
        e->whole++;
    if (CS_GUARD("audit-use-numbers") && n > e->whole + 1 && !e->hole_told && !e->u->some &&
        m->at_ms < e->settled_ms) {
        const struct audit_place where = audit_disk_sort_place(e->u->uses, m);
        e->hole_told = true;
        audit_finding(e->u->report, AUDIT_INCOMPLETE, &where, "audit.use_numbers",
                      "signing operation %llu of this key is missing from the audit log, although "
                      "later ones are present",
                      (unsigned long long)e->whole + 1);
    }
    e->g.follows = n == e->whole + 1 && m->at_ms < e->settled_ms;
    e->whole = n;
}

/* What the next audit has to know of a use: when all is said that it was, else its marks. */
static void remember_use(struct ending *e)
{
    const struct group *g = &e->g;
    struct audit_disk_sort *l = e->u->uses;
    const bool later = g->announced && g->done && g->announcement.leaf > g->what_was_done.leaf;
    if (g->announced && g->done && g->follows) {
        audit_disk_sort_close(l, &g->announcement);
        return;
    }
    if (g->done && later)
        audit_disk_sort_keep(l, &g->what_was_done);
    if (g->announced)
        audit_disk_sort_keep(l, &g->announcement);
    if (g->done && !later)
        audit_disk_sort_keep(l, &g->what_was_done);
}

static void judge_use(void *ctx, const struct audit_mark *m, bool last)
{
    struct ending *e = ctx;
    struct group *g = &e->g;
    const struct audit_place where = audit_disk_sort_place(e->u->uses, m);
    if (CS_GUARD("audit-use-bound") && g->begun && g->detail != m->detail)
        audit_finding(e->u->report, AUDIT_UNAUTHORIZED, &where, "audit.use_reused",
                      "signing operation %llu of this key already has a write-ahead record for "
                      "another job or item",
                      (unsigned long long)number_of(m));
    if (!g->begun)
        g->detail = m->detail;
    g->begun = true;
    if (m->kind != MADE && !g->announced) {
        judge_number(e, m);
        g->announced = true;
        g->announcement = *m;
    }
    if (m->kind != ANNOUNCED && !g->done) {
        g->done = true;
        g->what_was_done = *m;
    }
    if (!last)
        return;
    e->u->announced += g->announced ? 1 : 0;
    e->u->made += g->done ? 1 : 0;
    const struct audit_place making = audit_disk_sort_place(e->u->uses, &g->what_was_done);
    if (CS_GUARD("audit-use-announced") && g->done && !g->announced &&
        g->what_was_done.at_ms < e->settled_ms)
        audit_finding(e->u->report, AUDIT_INCOMPLETE, &making, "audit.use_not_announced",
                      "a signature was made, but its write-ahead record (SigningStarted) is "
                      "missing from the audit log");
    remember_use(e);
    *g = (struct group){0};
}

static void judge_job(void *ctx, const struct audit_mark *m, bool last)
{
    struct ending *e = ctx;
    struct group *g = &e->g;
    g->announced = g->announced || m->kind != COMPLETED;
    if (m->kind != ANNOUNCED && !g->done) {
        g->done = true;
        g->what_was_done = *m;
    }
    if (!last)
        return;
    e->u->completed += g->done ? 1 : 0;
    const struct audit_place where = audit_disk_sort_place(e->u->jobs, &g->what_was_done);
    if (CS_GUARD("audit-job-use") && g->done && !g->announced &&
        g->what_was_done.at_ms < e->settled_ms)
        audit_finding(e->u->report, AUDIT_INCOMPLETE, &where, "audit.job_without_use",
                      "a job was completed without a write-ahead record of a signing operation");
    if (g->announced && g->done)
        audit_disk_sort_close(e->u->jobs, m);
    else
        audit_disk_sort_keep(e->u->jobs, g->done ? &g->what_was_done : m);
    *g = (struct group){0};
}

static void judge_final(void *ctx, const struct audit_mark *m, bool last)
{
    struct ending *e = ctx;
    struct group *g = &e->g;
    const struct audit_place where = audit_disk_sort_place(e->u->finals, m);
    if (CS_GUARD("audit-one-final") && g->begun && g->detail != m->detail)
        audit_finding(e->u->report, AUDIT_UNAUTHORIZED, &where, "audit.two_finals",
                      "a request reached a second final state");
    g->detail = m->detail;
    g->begun = !last;
    if (last)
        audit_disk_sort_close(e->u->finals, m);
}

enum cs_rc audit_uses_end(struct audit_uses *u, int64_t settled_ms, struct cs_err *err)
{
    struct ending e = {.u = u, .settled_ms = settled_ms};
    CS_TRY(audit_disk_sort_each(u->uses, judge_use, &e, err));
    e.g = (struct group){0};
    CS_TRY(audit_disk_sort_each(u->jobs, judge_job, &e, err));
    e.g = (struct group){0};
    CS_TRY(audit_disk_sort_each(u->finals, judge_final, &e, err));
    audit_fact(
        u->report, "key uses", "%llu write-ahead record%s, %llu signature%s, %llu completed job%s",
        (unsigned long long)u->announced, u->announced == 1 ? "" : "s", (unsigned long long)u->made,
        u->made == 1 ? "" : "s", (unsigned long long)u->completed, u->completed == 1 ? "" : "s");
    return CS_OK;
}

/* --- for the next audit ----------------------------------------------------------------------- */

void audit_uses_remember(struct audit_uses *u)
{
    audit_disk_sort_enable_resume(u->uses);
    audit_disk_sort_enable_resume(u->jobs);
    audit_disk_sort_enable_resume(u->finals);
}

void audit_uses_state(struct audit_uses *u, struct audit_resume_file *s)
{
    audit_disk_sort_state(u->uses, s, CLOSED);
    audit_disk_sort_state(u->jobs, s, CLOSED);
    audit_disk_sort_state(u->finals, s, FINAL);
}

bool audit_uses_ended(const struct audit_uses *u, const char *request)
{
    uint8_t key[AUDIT_DISK_SORT_KEY];
    audit_disk_sort_key(request, key);
    return audit_disk_sort_closed(u->finals, key);
}
