/* Compares signing operations with the periods in which freezes were in effect.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_frozen.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "evidence/freeze.h"
#include "evidence/thaw_scope.h"

#include "proto/config.pb-c.h"

#include <string.h>

/* SKEW_MS is the largest allowed difference between two clocks of one installation. It is also
 * how long a thaw may reach the log after an operation that it allowed. */
enum { SKEW_MS = 60000, KEY = 128, PARSE_ARENA = 1 << 20, REACH_MAX = 64 << 20 };

/* A freeze takes effect this long after Kafka stored it: all older leases have expired by then. */
enum { LAPSE_MS = 2500 };

struct freeze_period {
    int64_t from_ms;
    int64_t until_ms; /* INT64_MAX until it is lifted */
    char id[CS_UUID_TEXT];
    char organization[CS_UUID_TEXT];
    char kind[16];
    char target[65];
    char by[64];
};

struct use {
    int64_t at_ms;
    struct audit_kept_place where;
    struct audit_use_scope under;
    struct audit_release release; /* all zero for a write-ahead record */
};

enum cs_rc audit_frozen_init(struct audit_frozen *f, struct audit_report *report,
                             const struct audit_trust *trust, struct cs_err *err)
{
    *f = (struct audit_frozen){
        .report = report,
        .trust = trust,
        .spells = audit_table_new(sizeof(struct freeze_period)),
        .recent = {audit_table_new(sizeof(struct use)), audit_table_new(sizeof(struct use))}};
    return f->spells == NULL || f->recent[0] == NULL || f->recent[1] == NULL
               ? cs_err_set(err, CS_NOMEM, "out of memory")
               : CS_OK;
}

void audit_frozen_done(struct audit_frozen *f)
{
    audit_table_free(f->spells);
    audit_table_free(f->recent[0]);
    audit_table_free(f->recent[1]);
    cs_thaw_scope_free(f->reach);
}

/* --- freeze periods --------------------------------------------------------------------------- */

struct search {
    const char *id;
    struct freeze_period *found;
};

static void match_open_period(void *ctx, const void *key, size_t len, void *value)
{
    struct search *s = ctx;
    struct freeze_period *one = value;
    (void)key;
    (void)len;
    if (one->until_ms == INT64_MAX && strcmp(one->id, s->id) == 0)
        s->found = one;
}

/* Returns the period of freeze 'id' that is still open, or NULL. */
static struct freeze_period *find_open_period(const struct audit_frozen *f, const char *id)
{
    struct search s = {.id = id};
    audit_table_each(f->spells, match_open_period, &s);
    return s.found;
}

static enum cs_rc begin_period(struct audit_frozen *f, const Cs__Config__Freeze *m, int64_t from_ms,
                               struct cs_err *err)
{
    char key[KEY];
    CS_TRY(cs_strf(key, sizeof(key), err, "%.40s %llu", m->id, (unsigned long long)m->revision));
    struct freeze_period *s = audit_table_add(f->spells, key, strlen(key), NULL);
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *s = (struct freeze_period){.from_ms = from_ms, .until_ms = INT64_MAX};
    cs_str_cut(s->id, sizeof(s->id), m->id);
    cs_str_cut(s->organization, sizeof(s->organization), m->organization_id);
    cs_str_cut(s->kind, sizeof(s->kind), m->kind);
    cs_str_cut(s->target, sizeof(s->target), m->target);
    cs_str_cut(s->by, sizeof(s->by), m->by);
    return CS_OK;
}

/* A freeze that was delayed on its way to Kafka starts only when Kafka stored it. */
static enum cs_rc record_freeze(struct audit_frozen *f, const struct audit_place *where,
                                const struct cs_event *e, const Cs__Config__Freeze *m,
                                struct cs_err *err)
{
    const int64_t at_ms = e->header->occurred_at_ms;
    const struct audit_version *then = audit_trust_at(f->trust, at_ms);
    struct freeze_period *now = find_open_period(f, m->id);
    if (then == NULL ||
        cs_freeze_validate(then->trust, f->reach, (const Cs__Config__ConfigChanged *)e->message, m,
                           now != NULL, NULL) != CS_OK)
        return CS_OK;
    if (m->thawed && now != NULL)
        now->until_ms = at_ms;
    return !m->thawed && now == NULL
               ? begin_period(f, m, where->at_ms > at_ms ? where->at_ms : at_ms, err)
               : CS_OK;
}

static enum cs_rc record_policy(struct audit_frozen *f, const struct cs_event *e,
                                const Cs__Config__SigningPolicy *m, struct cs_err *err)
{
    const struct audit_version *then = audit_trust_at(f->trust, e->header->occurred_at_ms);
    return then == NULL ? CS_OK
                        : cs_thaw_scope_add(&f->reach, then->trust,
                                            (const Cs__Config__ConfigChanged *)e->message, m, err);
}

enum cs_rc audit_frozen_event(struct audit_frozen *f, const struct audit_place *where,
                              const struct cs_event *e, struct cs_err *err)
{
    const Cs__Config__ConfigChanged *m = (const Cs__Config__ConfigChanged *)e->message;
    const bool freeze = m->kind == CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE;
    ProtobufCMessage *body = NULL;
    if (m->deleted || (!freeze && m->kind != CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY))
        return CS_OK;
    CS_AUTO(cs_arena) a = cs_arena_new(PARSE_ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (cs_message_unpack(freeze ? &cs__config__freeze__descriptor
                                 : &cs__config__signing_policy__descriptor,
                          cs_field_bytes(&m->body), a, &body, NULL) != CS_OK)
        return CS_OK; /* an unreadable body freezes nothing */
    return freeze ? record_freeze(f, where, e, (const Cs__Config__Freeze *)body, err)
                  : record_policy(f, e, (const Cs__Config__SigningPolicy *)body, err);
}

/* --- signing operations ----------------------------------------------------------------------- */

static bool covers(const struct freeze_period *s, const struct audit_use_scope *u)
{
    const struct {
        const char *kind;
        const char *target;
    } rows[] = {{"key", u->key},
                {"policy", u->policy},
                {"project", u->project},
                {"organization", u->organization},
                {"token", u->token}};
    if (strcmp(s->organization, u->organization) != 0 && CS_GUARD("audit-frozen-organization"))
        return false;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (strcmp(s->kind, rows[i].kind) == 0)
            return strcmp(s->target, rows[i].target) == 0;
    }
    return false;
}

struct use_check {
    struct audit_frozen *f;
    int64_t settled_ms;
    const struct use *use;
    const struct freeze_period *under; /* the freeze that the operation violated */
};

/* A release under a valid lease gets the full allowance for clock skew, so a correct key daemon is
 * never reported. Without a valid lease, only the lifetime of a lease is allowed. */
static bool is_during(const struct freeze_period *s, const struct use *u)
{
    const int64_t margin = u->release.lease == AUDIT_LEASE_VALID ? SKEW_MS : LAPSE_MS;
    if (u->release.released_ms != 0 && u->release.announced_ms - margin > s->from_ms)
        return false; /* already reported for the write-ahead record */
    return u->at_ms - margin > s->from_ms && u->at_ms + margin < s->until_ms;
}

static void report_release(const struct use_check *j, const struct audit_place *where,
                           const char *since)
{
    char text[512];
    if (!CS_GUARD("audit-frozen-release"))
        return;
    cs_ignore(
        cs_strf(
            text, sizeof(text), NULL,
            "signatures for request %s were released while the %s %s was frozen (since %s, by %s)",
            j->use->under.request, j->under->kind, j->under->target, since, j->under->by),
        "it fits");
    if (j->use->release.lease == AUDIT_LEASE_NOT_RECORDED)
        audit_warning(j->f->report, where, "audit.frozen_release",
                      "%s. They were made by an earlier version, which did not check for a freeze "
                      "before each signature. Review the request",
                      text);
    else
        audit_finding(j->f->report, AUDIT_UNAUTHORIZED, where, "audit.frozen_release", "%s", text);
}

static void match_period(void *ctx, const void *key, size_t len, void *value)
{
    struct use_check *j = ctx;
    const struct freeze_period *s = value;
    (void)key;
    (void)len;
    if (is_during(s, j->use) && covers(s, &j->use->under))
        j->under = s;
}

static void check_use(void *ctx, const void *key, size_t len, void *value)
{
    struct use_check *j = ctx;
    const struct audit_frozen *f = j->f;
    char since[CS_TIME_TEXT];
    (void)key;
    (void)len;
    j->use = value;
    j->under = NULL;
    if (j->use->at_ms >= j->settled_ms)
        return;
    audit_table_each(f->spells, match_period, j);
    if (j->under == NULL || !CS_GUARD("audit-frozen") ||
        (f->recovered != NULL &&
         audit_declared_loss_explain_event(f->recovered,
                                           "cs.config.ConfigChanged"))) /* the thaw may be lost */
        return;
    const struct audit_place where = audit_place_of(&j->use->where);
    cs_time_format(j->under->from_ms, since);
    if (j->use->release.released_ms != 0) {
        report_release(j, &where, since);
        return;
    }
    audit_finding(f->report, AUDIT_UNAUTHORIZED, &where, "audit.frozen",
                  "a key was used for request %s while the %s %s was frozen (since %s, by %s)",
                  j->use->under.request, j->under->kind, j->under->target, since, j->under->by);
}

static void check_uses(struct audit_frozen *f, const struct audit_table *uses, int64_t settled_ms)
{
    struct use_check j = {.f = f, .settled_ms = settled_ms};
    if (audit_table_count(f->spells) > 0)
        audit_table_each(uses, check_use, &j);
}

/* Rotates the tables and checks the older one: after a minute, all earlier thaws are in the log. */
static enum cs_rc rotate_tables(struct audit_frozen *f, int64_t now_ms, struct cs_err *err)
{
    if (now_ms - f->turned_ms < SKEW_MS)
        return CS_OK;
    struct audit_table *fresh = audit_table_new(sizeof(struct use));
    if (fresh == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    check_uses(f, f->recent[1], INT64_MAX);
    audit_table_free(f->recent[1]);
    f->recent[1] = f->recent[0];
    f->recent[0] = fresh;
    f->turned_ms = now_ms;
    return CS_OK;
}

static enum cs_rc add_use(struct audit_frozen *f, const struct audit_place *where,
                          const struct use *use, struct cs_err *err)
{
    char key[KEY];
    CS_TRY(rotate_tables(f, where->at_ms, err));
    CS_TRY(cs_strf(key, sizeof(key), err, "%llu %s", (unsigned long long)where->leaf,
                   use->under.request));
    struct use *u = audit_table_add(f->recent[0], key, strlen(key), NULL);
    if (u == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *u = *use;
    audit_place_keep(&u->where, where);
    return CS_OK;
}

enum cs_rc audit_frozen_use(struct audit_frozen *f, const struct audit_place *where,
                            const struct audit_use_scope *under, int64_t at_ms, struct cs_err *err)
{
    return add_use(f, where, &(struct use){.at_ms = at_ms, .under = *under}, err);
}

enum cs_rc audit_frozen_release(struct audit_frozen *f, const struct audit_place *where,
                                const struct audit_use_scope *under,
                                const struct audit_release *release, struct cs_err *err)
{
    const struct use use = {.at_ms = release->released_ms, .under = *under, .release = *release};
    return add_use(f, where, &use, err);
}

void audit_frozen_end(struct audit_frozen *f, int64_t settled_ms)
{
    check_uses(f, f->recent[1], settled_ms);
    check_uses(f, f->recent[0], settled_ms);
}

void audit_frozen_state(struct audit_frozen *f, struct audit_resume_file *s)
{
    CS_AUTO_BUF reach = CS_BUF_INIT(REACH_MAX);
    audit_resume_file_table(s, f->spells);
    audit_resume_file_table(s, f->recent[0]);
    audit_resume_file_table(s, f->recent[1]);
    audit_resume_file_bytes(s, &f->turned_ms, sizeof(f->turned_ms));
    if (!audit_resume_file_is_reading(s) && cs_thaw_scope_save(f->reach, &reach, NULL) != CS_OK)
        audit_resume_file_fail(s);
    audit_resume_file_buf(s, &reach);
    if (audit_resume_file_is_reading(s) &&
        cs_thaw_scope_restore(cs_buf_view(&reach), &f->reach, NULL) != CS_OK)
        audit_resume_file_fail(s);
}
