/* The second reading: every event judged, or every new one; see audit_verify.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_verify.h"

#include "audit/checks/audit_backdate.h"
#include "audit/checks/audit_chain.h"
#include "audit/checks/audit_order.h"
#include "audit/checks/audit_refused.h"
#include "audit/checks/audit_uses.h"
#include "audit/reading/audit_open.h"
#include "audit/reading/audit_wait.h"
#include "audit_resume.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "codec/message.h"
#include "trust/registry_record.h"

#include "proto/audit.pb-c.h"

#include <string.h>

/* Partitions of different topics arrive side by side: what is younger than this at the log's end
 * may lack a companion that is still on its way. */
enum { SETTLING_MS = 60000 };

struct judge {
    struct audit_report *report;
    const struct audit_version *newest;
    struct audit_order order;
    struct audit_uses uses;
    struct audit_backdate backdate;
    struct audit_chain chain;
    struct audit_refused refused;
    struct audit_ownership ownership;
    int64_t newest_ms;
};

/* An event that opened, or why it did not; and what its use of a key rests on. */
struct opened {
    struct cs_event e;
    struct cs_event carried; /* without a type: none */
    const struct cs_err *why;
    const struct audit_weighed *use;
};

static const void *open_leaf(void *self, const struct audit_thread_context *hand,
                             const struct audit_leaf *l)
{
    const struct judge *j = self;
    const Cs__Audit__LogEntry *entry = l->entry;
    struct cs_err why = {0};
    if (strcmp(entry->topic, "cs.quarantine") == 0 || entry->value_sha256.len > 0)
        return NULL;
    struct opened *o = cs_arena_alloc(l->arena, sizeof(*o));
    if (o == NULL)
        return NULL;
    if (cs_open(j->newest->opener, cs_bytes(entry->value.data, entry->value.len), entry->topic,
                entry->partition, l->arena, &o->e, &why) == CS_OK &&
        cs_open_carried(j->newest->opener, &o->e, l->arena, &o->carried, &why) == CS_OK) {
        o->use = audit_chain_weigh(&j->chain, hand, &o->e, l->arena);
        return o;
    }
    o->why = cs_arena_memdup(l->arena, &why, sizeof(why));
    return o->why == NULL ? NULL : o;
}

static enum cs_rc judge_event(struct judge *j, const struct audit_place *where,
                              const struct cs_event *e, struct cs_err *err)
{
    CS_TRY(audit_order_boot(&j->order, where, e, err));
    CS_TRY(audit_uses_event(&j->uses, where, e, err));
    audit_backdate_event(&j->backdate, where, e);
    return CS_OK;
}

/* Returns false if the leaf is a record of cs.config with a registry that the root key did not
 * sign, and then fills 'why'. */
static bool verify_registry(const struct judge *j, const struct audit_leaf *l, struct cs_err *why)
{
    CS_AUTO(cs_trust) trust = NULL;
    struct cs_bytes registry;
    const struct cs_bytes value = cs_bytes(l->entry->value.data, l->entry->value.len);
    if (strcmp(l->entry->topic, "cs.config") != 0 ||
        cs_registry_record_read(value, l->arena, &registry) == CS_REGISTRY_RECORD_NONE ||
        cs_trust_parse_other(j->newest->trust, registry, &trust, why) == CS_OK ||
        !CS_GUARD("audit-registry"))
        return true;
    cs_err_fill(why, CS_DENIED, "audit.registry_refused",
                "a published trust registry is not signed by the root key");
    return false;
}

static enum cs_rc judge_leaf(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct judge *j = self;
    struct cs_err why = {0};
    const struct opened *o = l->prepared;
    const Cs__Audit__LogEntry *entry = l->entry;
    if (entry == NULL)
        return CS_OK; /* the first reading said so */
    if (entry->timestamp_ms > j->newest_ms)
        j->newest_ms = entry->timestamp_ms;
    CS_TRY(audit_order_offset(&j->order, &l->place, err));
    if (strcmp(entry->topic, "cs.quarantine") == 0)
        return audit_refused_quarantine(&j->refused, l, err);
    if (entry->value_sha256.len > 0) {
        cs_err_fill(&why, CS_LIMIT, "audit.left_out",
                    "the record was too large to be stored in the audit log");
        return audit_refused_add(&j->refused, l, &why, err);
    }
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const bool forged = !verify_registry(j, l, &why);
    if (cs_registry_record_is_bare(entry->topic, cs_bytes(entry->value.data, entry->value.len),
                                   l->arena))
        return forged ? audit_refused_add(&j->refused, l, &why, err) : CS_OK;
    if (o->why != NULL)
        return audit_refused_add(&j->refused, l, o->why, err);
    /* A gateway signs only registries that it has accepted, so no quarantine entry excuses this. */
    if (forged)
        audit_finding(j->report, AUDIT_UNAUTHORIZED, &l->place, "audit.registry_refused",
                      "a gateway accepted a trust registry that is not signed by the root key");
    if (o->carried.type != NULL) {
        CS_TRY(judge_event(j, &l->place, &o->carried, err));
        CS_TRY(audit_chain_take(&j->chain, &l->place, &o->carried, NULL, err));
    }
    CS_TRY(judge_event(j, &l->place, &o->e, err));
    CS_TRY(audit_ownership_event(&j->ownership, &l->place, &o->e, err));
    return audit_chain_take(&j->chain, &l->place, &o->e, o->use, err);
}

/* Each version against the one before it. */
static void judge_floors(const struct audit_trust *t, struct audit_report *report)
{
    for (size_t i = 1; i < t->n; i++) {
        struct cs_err why = {0};
        if (cs_trust_follows(t->versions[i - 1].trust, t->versions[i].trust, &why) == CS_DENIED)
            audit_finding(report, AUDIT_UNAUTHORIZED, NULL, "audit.floor_lowered", "%s", why.msg);
    }
}

static enum cs_rc judge_init(struct judge *j, struct audit_opened *o, struct audit_report *report,
                             struct cs_err *err)
{
    *j = (struct judge){.report = report, .backdate = {.report = report, .trust = &o->trust}};
    CS_TRY(audit_order_init(&j->order, report, err));
    CS_TRY(audit_uses_init(&j->uses, report, err));
    CS_TRY(audit_refused_init(&j->refused, report, err));
    j->order.recovered = &j->refused.recovered;
    CS_TRY(audit_chain_init(&j->chain, report, o->source, &o->trust, err));
    j->chain.recovered = &j->refused.recovered;
    j->chain.frozen.recovered = &j->refused.recovered;
    j->uses.recovered = &j->refused.recovered;
    j->chain.ownership = &j->ownership;
    return audit_ownership_init(&j->ownership, report, &o->trust, err);
}

static enum cs_rc judge_end(struct judge *j, const char *request, struct cs_err *err)
{
    const int64_t settled_ms = j->newest_ms - SETTLING_MS;
    if (request != NULL && j->uses.finished)
        audit_fact(j->report, "request", "%s is finished, and its final state is in the audit log",
                   request);
    else if (request != NULL)
        audit_finding(j->report, AUDIT_INCOMPLETE, NULL, "audit.request_missing",
                      "the final state of request %s is not in the audit log", request);
    if (j->newest_ms > 0) {
        char at[CS_TIME_TEXT];
        cs_time_format(j->newest_ms, at);
        audit_fact(j->report, "newest", "%s (time of the last logged record)", at);
    }
    audit_declared_loss_settle(&j->refused.recovered);
    audit_order_end(&j->order);
    CS_TRY(audit_uses_end(&j->uses, settled_ms, err));
    CS_TRY(audit_chain_end(&j->chain, settled_ms, err));
    audit_ownership_end(&j->ownership, settled_ms);
    audit_refused_end(&j->refused);
    return CS_OK;
}

static void judge_done(struct judge *j)
{
    audit_order_done(&j->order);
    audit_uses_done(&j->uses);
    audit_chain_done(&j->chain);
    audit_ownership_done(&j->ownership);
    audit_refused_done(&j->refused);
}

/* --- what the next audit goes on with --------------------------------------------------------- */

static void pass_registries(struct audit_trust *t, struct audit_resume_file *s)
{
    uint64_t n = t->n;
    audit_resume_file_bytes(s, &n, sizeof(n));
    for (uint64_t i = 0; i < n && !audit_resume_file_failed(s); i++) {
        CS_AUTO_BUF envelope = CS_BUF_INIT(CS_ENVELOPE_MAX);
        if (audit_resume_file_is_reading(s)) {
            audit_resume_file_buf(s, &envelope);
            if (audit_trust_add(t, cs_buf_view(&envelope), NULL) != CS_OK)
                audit_resume_file_fail(s);
            continue;
        }
        const struct cs_bytes known = cs_trust_registry_envelope(t->versions[i].trust);
        if (cs_buf_add(&envelope, known.ptr, known.len, NULL) != CS_OK)
            audit_resume_file_fail(s);
        audit_resume_file_buf(s, &envelope);
    }
    if (t->n != n || t->refused > 0)
        audit_resume_file_fail(s);
}

/* Writes all that was learned of the log, or reads it. */
static void judge_state(struct judge *j, struct audit_opened *o, struct audit_resume_file *s)
{
    pass_registries(&o->trust, s);
    audit_resume_file_bytes(s, &j->newest_ms, sizeof(j->newest_ms));
    audit_order_state(&j->order, s);
    audit_refused_state(&j->refused, s);
    audit_backdate_state(&j->backdate, s);
    audit_ownership_state(&j->ownership, s);
    audit_uses_state(&j->uses, s);
    audit_chain_state(&j->chain, s);
}

/* An audit is worth as much without it. */
static void remember(struct judge *j, struct audit_opened *o, const struct audit_question *q,
                     const struct cs_tlog_edge *edge)
{
    struct cs_err why = {0};
    CS_AUTO(audit_resume_file) s = NULL;
    if (q->remember == NULL || !audit_is_clean(j->report))
        return;
    enum cs_rc rc = audit_resume_create(q, o->checkpoint.origin, edge, &s, &why);
    if (rc == CS_OK) {
        judge_state(j, o, s);
        rc = audit_resume_file_commit(s, &why);
    }
    if (rc != CS_OK)
        audit_fact(j->report, "warning", "the next audit will read the whole log again: %s",
                   why.msg);
}

/* --- the audit -------------------------------------------------------------------------------- */

static void note_read(const struct audit_opened *o, const struct audit_resume *m, bool all,
                      struct audit_report *report)
{
    char at[CS_TIME_TEXT];
    const unsigned long long size = o->checkpoint.head.size;
    cs_time_format(m->at_ms, at);
    if (!all)
        audit_fact(report, "verified", "earlier: %llu leaves, on %s; now: %llu more",
                   (unsigned long long)m->head.size, at, size - m->head.size);
    else if (m->why[0] != '\0')
        audit_fact(report, "verified", "now: all %llu leaves; %s", size, m->why);
    else
        audit_fact(report, "verified", "now: all %llu leaves", size);
}

/* Judges the leaves behind 'below', or all. */
static enum cs_rc second_reading(struct judge *j, struct audit_opened *o,
                                 const struct audit_question *q, const struct cs_tlog_edge *below,
                                 struct cs_err *err)
{
    struct audit_report *report = j->report;
    struct cs_tlog_edge edge;
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .below = below,
                                 .progress = report,
                                 .what = "authorization",
                                 .again = true,
                                 .self = j,
                                 .prepare = open_leaf,
                                 .leaf = judge_leaf,
                                 .end = &edge};
    j->newest = audit_trust_newest(&o->trust);
    if (j->newest == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                           "no trust registry signed by this root key was found; check that "
                           "root.pub belongs to this installation");
    j->refused.recovered.trust = j->newest->trust;
    j->refused.recovered.backdate = &j->backdate;
    j->uses.request = q->request;
    if (q->remember != NULL) {
        audit_uses_remember(&j->uses);
        audit_chain_remember(&j->chain);
    }
    const enum cs_rc rc = audit_walk(&w, err);
    if (rc == CS_INVALID && strcmp(err->code, "audit.changed") == 0) {
        audit_finding(report, AUDIT_INTEGRITY, NULL, err->code, "%s", err->msg);
        return CS_OK;
    }
    CS_TRY(rc);
    if (o->trust.refused > 0)
        audit_finding(report, AUDIT_UNAUTHORIZED, NULL, "audit.registry_refused",
                      "the trust registry from --registry, or registry.bin next to the trust root, "
                      "is not signed by the root key");
    judge_floors(&o->trust, report);
    CS_TRY(judge_end(j, q->request, err));
    note_read(o, q->memory, below == NULL, report);
    if (below == NULL || edge.size > below->size)
        remember(j, o, q, &edge);
    return CS_OK;
}

/* Everything, as if there had been no audit before; but the log must have what that one saw. */
static enum cs_rc judge_all(struct judge *j, struct audit_opened *o, const struct audit_question *q,
                            struct audit_report *report, struct cs_err *err)
{
    CS_TRY(audit_open(q, report, o, err));
    /* What damaged bytes seem to say is not worth judging. */
    if (audit_findings(report, AUDIT_INTEGRITY) > 0)
        return CS_OK;
    CS_TRY(judge_init(j, o, report, err));
    return second_reading(j, o, q, NULL, err);
}

/* Goes on where the last audit ended. *done says whether that was possible; nothing was reported
 * when it was not. */
static enum cs_rc judge_new(struct judge *j, struct audit_opened *o, const struct audit_question *q,
                            struct audit_report *report, bool *done, struct cs_err *err)
{
    const struct audit_resume *m = q->memory;
    *done = false;
    if (audit_open_begin(q, o, err) != CS_OK)
        return CS_OK;
    CS_TRY(judge_init(j, o, report, err));
    judge_state(j, o, m->state);
    if (audit_resume_file_failed(m->state))
        return CS_OK;
    j->uses.finished = q->request != NULL && audit_uses_ended(&j->uses, q->request);
    if (!j->uses.finished)
        CS_TRY(audit_wait(q, &m->edge, err));
    if (!audit_open_new(q, report, o))
        return CS_OK;
    *done = true;
    CS_TRY(audit_open_tell(q, report, o, err));
    return audit_findings(report, AUDIT_INTEGRITY) > 0 ? CS_OK
                                                       : second_reading(j, o, q, &m->edge, err);
}

enum cs_rc audit_verify(const struct audit_question *q, struct audit_report *report,
                        struct cs_err *err)
{
    CS_AUTO(audit_resume) memory = NULL;
    struct audit_question mine = *q;
    struct judge j = {0};
    bool done = false;
    CS_TRY(audit_resume_open(q, &memory, err));
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    mine.memory = memory;
    enum cs_rc rc = CS_OK;
    if (memory->state != NULL && !q->full) {
        rc = judge_new(&j, o, &mine, report, &done, err);
        if (rc == CS_OK && !done) {
            judge_done(&j);
            audit_opened_done(o);
            j = (struct judge){0};
        }
    }
    if (rc == CS_OK && !done)
        rc = audit_wait(q, NULL, err);
    if (rc == CS_OK && !done)
        rc = judge_all(&j, o, &mine, report, err);
    judge_done(&j);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}
