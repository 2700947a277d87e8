/* Matches gaps in the log against the losses that the auditor declared.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_declared_loss.h"

#include "audit_backdate.h"
#include "base/guard.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/types.h"
#include "port/bus.h"
#include "proof/proof.h"
#include "tlog/declared_loss.h"
#include "tlog/lost_evidence.h"

#include "proto/audit.pb-c.h"

#include <string.h>
#include <time.h>

enum { IN_WORDS = 12, WORDS = 400 };

struct lost_range {
    struct cs_declared_loss where;
    int64_t numbers; /* how many more missing event numbers it can explain */
    int64_t events;
};

enum cs_rc audit_declared_loss_init(struct audit_declared_loss *r, struct audit_report *report,
                                    struct cs_err *err)
{
    *r = (struct audit_declared_loss){.report = report,
                                      .declared = audit_table_new(1),
                                      .missing = audit_table_new(sizeof(struct audit_kept_place))};
    return r->declared != NULL && r->missing != NULL ? CS_OK
                                                     : cs_err_set(err, CS_NOMEM, "out of memory");
}

void audit_declared_loss_done(struct audit_declared_loss *r)
{
    cs_free(r->ranges);
    cs_free(r->padding);
    audit_table_free(r->declared);
    audit_table_free(r->missing);
}

enum cs_rc audit_declared_loss_padding(struct audit_declared_loss *r, const struct audit_leaf *l,
                                       bool *is, struct cs_err *err)
{
    const Cs__Audit__LogEntry *e = l->entry;
    *is = e->value_sha256.len == 0 &&
          cs_is_padding(cs_bytes(e->key.data, e->key.len), cs_bytes(e->value.data, e->value.len));
    if (!*is)
        return CS_OK;
    struct audit_kept_place *grown = cs_realloc(r->padding, r->n_padding + 1, sizeof(*grown));
    if (grown == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    r->padding = grown;
    audit_place_keep(&r->padding[r->n_padding++], &l->place);
    return CS_OK;
}

enum cs_rc audit_declared_loss_missing(struct audit_declared_loss *r,
                                       const struct audit_place *where, const char *sha256,
                                       struct cs_err *err)
{
    struct audit_kept_place *p = audit_table_add(r->missing, sha256, strlen(sha256), NULL);
    if (p == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    audit_place_keep(p, where);
    return CS_OK;
}

static bool revocation_is_logged(const struct audit_declared_loss *r,
                                 const struct cs_trust_key *signer)
{
    const struct audit_version *published = r->backdate == NULL ? NULL : r->backdate->published;
    struct cs_trust_key k;
    for (size_t i = 0; published != NULL && cs_trust_service_key_at(published->trust, i, &k); i++) {
        if (k.revoked_at_ms != 0 &&
            memcmp(k.public_key, signer->public_key, CS_ED25519_PUBLIC) == 0)
            return true;
    }
    return false;
}

/* Returns the text of a note that an auditor's key signed while it was valid. A thief can forge the
 * time, but not the place in the log: the note must also precede the registry that revokes the key.
 */
static enum cs_rc open_note(const struct audit_declared_loss *r, struct cs_bytes note,
                            int64_t at_ms, struct cs_bytes *text, struct cs_err *err)
{
    struct cs_bytes lines;
    struct cs_trust_key signer = {.role = CS_ROLE_NONE};
    if (!CS_GUARD("audit-recovered-signed"))
        return cs_note_split(note, text, &lines, err);
    CS_TRY(cs_proof_note_signer(note, r->trust, text, &signer, err));
    if (signer.revoked_at_ms == 0)
        return CS_OK;
    const bool too_late = (CS_GUARD("audit-recovered-time") && at_ms >= signer.revoked_at_ms) ||
                          (CS_GUARD("audit-recovered-order") && revocation_is_logged(r, &signer));
    if (!too_late && CS_GUARD("audit-recovered-before-revocation"))
        return CS_OK;
    return cs_err_code(err, CS_DENIED, "trust.revoked_key",
                       "it was signed with a revoked auditor key");
}

static bool covers(const struct cs_declared_loss *k, const char *topic, int partition,
                   int64_t first, int64_t last)
{
    return k->partition == partition && strcmp(k->topic, topic) == 0 && k->first <= first &&
           last <= k->last;
}

static bool is_declared(const struct audit_declared_loss *r, const char *topic, int partition,
                        int64_t first, int64_t last)
{
    for (size_t i = 0; i < r->n_ranges; i++) {
        if (covers(&r->ranges[i].where, topic, partition, first, last))
            return true;
    }
    return false;
}

/* Skips known ranges, because an interrupted recovery declares some of them again. */
static enum cs_rc declare_offsets(struct audit_declared_loss *r, struct cs_bytes text,
                                  struct cs_err *err)
{
    CS_TRY(cs_declared_loss_begin(&text, err));
    while (text.len > 0) {
        struct lost_range fresh = {0};
        const struct cs_declared_loss *w = &fresh.where;
        CS_TRY(cs_declared_loss_next(&text, &fresh.where, err));
        if (is_declared(r, w->topic, w->partition, w->first, w->last))
            continue;
        struct lost_range *grown = cs_realloc(r->ranges, r->n_ranges + 1, sizeof(*grown));
        if (grown == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        r->ranges = grown;
        r->ranges[r->n_ranges++] = fresh;
    }
    return CS_OK;
}

static enum cs_rc declare_evidence(struct audit_declared_loss *r, struct cs_bytes text,
                                   struct cs_err *err)
{
    CS_TRY(cs_lost_evidence_begin(&text, err));
    while (text.len > 0) {
        struct cs_lost_evidence m;
        CS_TRY(cs_lost_evidence_next(&text, &m, err));
        if (audit_table_add(r->declared, m.sha256, strlen(m.sha256), NULL) == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    return CS_OK;
}

enum cs_rc audit_declared_loss_declare(struct audit_declared_loss *r, const char *code,
                                       struct cs_bytes note, int64_t at_ms, struct cs_err *err)
{
    struct cs_bytes text;
    CS_TRY(open_note(r, note, at_ms, &text, err));
    if (strcmp(code, CS_LOST_EVIDENCE) == 0)
        return declare_evidence(r, text, err);
    r->at_ms = at_ms > r->at_ms ? at_ms : r->at_ms;
    return declare_offsets(r, text, err);
}

void audit_declared_loss_settle(struct audit_declared_loss *r)
{
    for (size_t i = 0; i < r->n_ranges; i++)
        r->ranges[i].numbers = r->ranges[i].events =
            r->ranges[i].where.last - r->ranges[i].where.first + 1;
}

bool audit_declared_loss_explain_number(struct audit_declared_loss *r,
                                        const struct audit_place *before, int64_t first)
{
    for (size_t i = 0; i < r->n_ranges; i++) {
        struct lost_range *l = &r->ranges[i];
        if (l->numbers > 0 && l->where.first < before->offset && l->where.last >= first &&
            l->where.partition == before->partition && strcmp(l->where.topic, before->topic) == 0) {
            l->numbers--;
            return true;
        }
    }
    return false;
}

bool audit_declared_loss_explain_event(struct audit_declared_loss *r, const char *type)
{
    const struct cs_event_type *t = cs_event_type_find(type);
    for (size_t i = 0; t != NULL && i < r->n_ranges; i++) {
        struct lost_range *l = &r->ranges[i];
        if (l->events > 0 && cs_event_type_allows_topic(t, l->where.topic)) {
            l->events--;
            return true;
        }
    }
    return false;
}

static void report_lost_offsets(const struct audit_declared_loss *r)
{
    char when[32] = "";
    struct tm tm;
    int64_t records = 0;
    const time_t at = (time_t)(r->at_ms / 1000);
    CS_AUTO_BUF words = CS_BUF_INIT(WORDS * IN_WORDS);
    for (size_t i = 0; i < r->n_ranges; i++) {
        const struct cs_declared_loss *k = &r->ranges[i].where;
        records += k->last - k->first + 1;
        if (i < IN_WORDS)
            cs_ignore(cs_buf_addf(&words, NULL, "%s%s/%d %lld to %lld", i == 0 ? "" : ", ",
                                  k->topic, k->partition, (long long)k->first, (long long)k->last),
                      "the total is reported anyway");
    }
    if (gmtime_r(&at, &tm) != NULL)
        strftime(when, sizeof(when), "%Y-%m-%d %H:%M UTC", &tm);
    const char *text = cs_buf_cstr(&words);
    audit_fact(r->report, "recovered",
               "Kafka was rebuilt after data loss (%s); the auditor declared %lld records "
               "permanently lost: offsets %s%s",
               when, (long long)records, text == NULL ? "" : text,
               r->n_ranges > IN_WORDS ? ", ..." : "");
}

struct evidence_check {
    const struct audit_declared_loss *r;
    size_t named; /* evidence that is both declared lost and missing */
};

static void check_missing_evidence(void *ctx, const void *key, size_t len, void *value)
{
    struct evidence_check *j = ctx;
    const struct audit_place where = audit_place_of(value);
    if (audit_table_get(j->r->declared, key, len) != NULL && CS_GUARD("audit-evidence-declared"))
        j->named++;
    else
        audit_finding(
            j->r->report, AUDIT_INCOMPLETE, &where, "audit.evidence_missing",
            "the evidence for this signing operation is missing from the audit log: bundles/%.*s",
            (int)len, (const char *)key);
}

void audit_declared_loss_end(struct audit_declared_loss *r)
{
    struct evidence_check j = {.r = r};
    for (size_t i = 0; i < r->n_padding; i++) {
        const struct audit_kept_place *p = &r->padding[i];
        const struct audit_place where = audit_place_of(p);
        if (CS_GUARD("audit-padding-declared") &&
            !is_declared(r, p->topic, p->partition, p->offset, p->offset))
            audit_finding(r->report, AUDIT_INCOMPLETE, &where, "audit.padding",
                          "the record at this position is lost, and the loss was not declared; run "
                          "countersign-recover to completion");
    }
    audit_table_each(r->missing, check_missing_evidence, &j);
    if (r->n_ranges > 0)
        report_lost_offsets(r);
    if (j.named > 0)
        audit_fact(r->report, "evidence",
                   "the auditor declared %zu evidence files lost; the signatures that depend on "
                   "them can no longer be verified",
                   j.named);
}

/* --- resuming in a later audit ---------------------------------------------------------------- */

static void *transfer_array(struct audit_resume_file *s, void *old, size_t *n, size_t size)
{
    uint64_t count = *n;
    audit_resume_file_bytes(s, &count, sizeof(count));
    if (audit_resume_file_is_reading(s)) {
        old = count < SIZE_MAX / size ? cs_calloc(count + 1, size) : NULL;
        if (old == NULL || audit_resume_file_failed(s)) {
            cs_free(old);
            audit_resume_file_fail(s);
            *n = 0;
            return NULL;
        }
    }
    *n = count;
    if (count > 0)
        audit_resume_file_bytes(s, old, count * size);
    return old;
}

void audit_declared_loss_state(struct audit_declared_loss *r, struct audit_resume_file *s)
{
    audit_resume_file_bytes(s, &r->at_ms, sizeof(r->at_ms));
    r->ranges = transfer_array(s, r->ranges, &r->n_ranges, sizeof(*r->ranges));
    r->padding = transfer_array(s, r->padding, &r->n_padding, sizeof(*r->padding));
    audit_resume_file_table(s, r->declared);
    audit_resume_file_table(s, r->missing);
}
