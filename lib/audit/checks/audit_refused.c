/* Unbelievable records; see audit_refused.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_refused.h"

#include "base/guard.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "tlog/declared_loss.h"
#include "tlog/lost_evidence.h"

#include "proto/audit.pb-c.h"

#include <string.h>

enum { KEY = 320 };

struct refusal {
    struct audit_kept_place where;
    enum cs_rc rc;
    char code[48];
    char why[200];
};

enum cs_rc audit_refused_init(struct audit_refused *r, struct audit_report *report,
                              struct cs_err *err)
{
    *r = (struct audit_refused){.report = report,
                                .refused = audit_table_new(sizeof(struct refusal)),
                                .quarantined = audit_table_new(1)};
    if (r->refused == NULL || r->quarantined == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return audit_declared_loss_init(&r->recovered, report, err);
}

void audit_refused_done(struct audit_refused *r)
{
    audit_table_free(r->refused);
    audit_table_free(r->quarantined);
    audit_declared_loss_done(&r->recovered);
}

static enum cs_rc key_of(const char *topic, int partition, int64_t offset, char out[KEY],
                         struct cs_err *err)
{
    return cs_strf(out, KEY, err, "%.250s/%d/%lld", topic, partition, (long long)offset);
}

enum cs_rc audit_refused_add(struct audit_refused *r, const struct audit_leaf *l,
                             const struct cs_err *why, struct cs_err *err)
{
    char key[KEY];
    bool padding = false;
    CS_TRY(audit_declared_loss_padding(&r->recovered, l, &padding, err));
    if (padding)
        return CS_OK;
    CS_TRY(key_of(l->place.topic, l->place.partition, l->place.offset, key, err));
    if (audit_table_get(r->quarantined, key, strlen(key)) != NULL) {
        audit_table_remove(r->quarantined, key, strlen(key));
        r->set_aside++;
        return CS_OK;
    }
    struct refusal *f = audit_table_add(r->refused, key, strlen(key), NULL);
    if (f == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    f->rc = why->rc;
    audit_place_keep(&f->where, &l->place);
    CS_TRY(cs_strf(f->code, sizeof(f->code), err, "%.47s", why->code));
    cs_str_cut(f->why, sizeof(f->why), why->msg);
    return CS_OK;
}

/* What countersign-recover says is lost; a declaration that proves nothing excuses nothing. */
static enum cs_rc declared(struct audit_refused *r, const struct audit_leaf *l,
                           const Cs__Audit__Quarantined *q, struct cs_err *err)
{
    struct cs_err why = {0};
    const int64_t at_ms = q->at_ms > l->entry->timestamp_ms ? q->at_ms : l->entry->timestamp_ms;
    const enum cs_rc rc = audit_declared_loss_declare(
        &r->recovered, q->code, cs_bytes(q->value.data, q->value.len), at_ms, &why);
    if (rc == CS_DENIED || rc == CS_INVALID)
        audit_finding(r->report, AUDIT_UNAUTHORIZED, &l->place, "audit.recovered",
                      "this declaration of lost records failed verification: %.300s", why.msg);
    else if (rc != CS_OK && err != NULL)
        *err = why;
    return rc == CS_DENIED || rc == CS_INVALID ? CS_OK : rc;
}

/* NULL when it is none: it proves nothing then. */
static const Cs__Audit__Quarantined *unpack(const struct audit_leaf *l)
{
    ProtobufCMessage *m = NULL;
    return cs_message_unpack(&cs__audit__quarantined__descriptor, cs_field_bytes(&l->entry->value),
                             l->arena, &m, NULL) == CS_OK
               ? (const Cs__Audit__Quarantined *)m
               : NULL;
}

static bool is_auditors(const Cs__Audit__Quarantined *q, const char *code)
{
    return strcmp(q->reader, "auditor") == 0 && strcmp(q->code, code) == 0;
}

bool audit_declares_evidence(const struct audit_leaf *l)
{
    const Cs__Audit__Quarantined *q = unpack(l);
    return q != NULL && is_auditors(q, CS_LOST_EVIDENCE);
}

enum cs_rc audit_refused_quarantine(struct audit_refused *r, const struct audit_leaf *l,
                                    struct cs_err *err)
{
    char key[KEY];
    bool padding = false;
    CS_TRY(audit_declared_loss_padding(&r->recovered, l, &padding, err));
    const Cs__Audit__Quarantined *q = padding ? NULL : unpack(l);
    if (q == NULL)
        return CS_OK;
    if (is_auditors(q, CS_DECLARED_LOSS) || is_auditors(q, CS_LOST_EVIDENCE))
        return declared(r, l, q, err);
    /* The auditor's own alarms: about a use of a key that no record tells of, and about records
     * that it never saw. */
    const bool hole = is_auditors(q, "audit.records_lost");
    if (hole || is_auditors(q, "audit.unlogged_use")) {
        if (hole || CS_GUARD("audit-unlogged-use"))
            audit_finding(r->report, AUDIT_INCOMPLETE, &l->place, q->code, "%.300s", q->reason);
        return CS_OK;
    }
    CS_TRY(key_of(q->topic, q->partition, q->offset, key, err));
    if (audit_table_get(r->refused, key, strlen(key)) != NULL) {
        audit_table_remove(r->refused, key, strlen(key));
        r->set_aside++;
        return CS_OK;
    }
    return audit_table_add(r->quarantined, key, strlen(key), NULL) != NULL
               ? CS_OK
               : cs_err_set(err, CS_NOMEM, "out of memory");
}

static void judge(void *ctx, const void *key, size_t len, void *value)
{
    const struct audit_refused *r = ctx;
    const struct refusal *f = value;
    const struct audit_place where = audit_place_of(&f->where);
    (void)key;
    (void)len;
    if (f->rc == CS_UNSUPPORTED)
        audit_finding(r->report, AUDIT_CANNOT, &where, f->code, "%s", f->why);
    else if (CS_GUARD("audit-refused"))
        audit_finding(r->report, AUDIT_UNAUTHORIZED, &where, f->code,
                      "this record failed verification, and no daemon quarantined it: %s", f->why);
}

void audit_refused_end(struct audit_refused *r)
{
    audit_declared_loss_end(&r->recovered);
    audit_table_each(r->refused, judge, r);
    if (r->set_aside > 0)
        audit_fact(r->report, "quarantined", "%zu records were rejected and quarantined by daemons",
                   r->set_aside);
}

void audit_refused_state(struct audit_refused *r, struct audit_resume_file *s)
{
    audit_resume_file_table(s, r->refused);
    audit_resume_file_table(s, r->quarantined);
    audit_resume_file_bytes(s, &r->set_aside, sizeof(r->set_aside));
    audit_declared_loss_state(&r->recovered, s);
}
