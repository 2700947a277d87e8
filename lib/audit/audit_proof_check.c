/* Verifies a proof file offline, using only the trust root. audit_prove.h declares the
 * interface.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_prove.h"

#include "audit/checks/audit_chain.h"
#include "audit/checks/audit_uses.h"
#include "audit/checks/audit_witness.h"
#include "audit/reading/audit_open.h"
#include "audit_summary.h"
#include "audit_tell.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"
#include "proof/proof.h"

#include "proto/audit.pb-c.h"
#include "proto/commands.pb-c.h"
#include "proto/common.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { ARENA = 512 << 20, LEAF_ARENA = 64 << 20 };

struct checking {
    struct cs_proof p;
    struct audit_opened o;
    struct audit_report *report;
    struct cs_arena *a; /* reset after each leaf */
    struct audit_uses uses;
    struct audit_chain chain;
    struct audit_names names;
    struct audit_summary *summary;
    uint64_t made;
};

/* Serves bundles/HEX from the proof file. audit_blob checks the digest again. */
static enum cs_rc fetch_blob(void *self, const char *name, struct cs_buf *out, struct cs_err *err)
{
    const struct cs_proof *p = self;
    for (size_t i = 0; i < p->n_blobs; i++) {
        char hex[2 * CS_SHA256_SIZE + 1];
        cs_sha256_hex(p->blobs[i].ptr, p->blobs[i].len, hex);
        if (strncmp(name, "bundles/", 8) == 0 && strcmp(name + 8, hex) == 0)
            return cs_buf_add(out, p->blobs[i].ptr, p->blobs[i].len, err);
    }
    return cs_err_set(err, CS_NOT_FOUND, "%s is not in the proof", name);
}

static void report_digest(struct checking *c, const char *name, const ProtobufCBinaryData *sha256)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    if (sha256->len != CS_SHA256_SIZE)
        return;
    cs_hex_encode(sha256->data, sha256->len, hex);
    audit_fact(c->report, name, "sha256 %s", hex);
}

/* Reports the times and digests that the holder of the proof will want to compare. */
static void report_facts(struct checking *c, const struct cs_event *e)
{
    char at[CS_TIME_TEXT];
    cs_time_format(e->header->occurred_at_ms, at);
    if (strcmp(e->type->name, "cs.commands.RequestSubmitted") == 0) {
        const Cs__Commands__RequestSubmitted *m =
            (const Cs__Commands__RequestSubmitted *)e->message;
        audit_fact(c->report, "submitted", "%s", at);
        if (m->artifact != NULL)
            report_digest(c, "artifact", &m->artifact->sha256);
    } else if (strcmp(e->type->name, "cs.results.SigningCompleted") == 0) {
        const Cs__Results__SigningCompleted *m = (const Cs__Results__SigningCompleted *)e->message;
        if (m->signed_artifact != NULL)
            report_digest(c, m->verified_only ? "unchanged" : "signed",
                          &m->signed_artifact->sha256);
    } else if (strcmp(e->type->name, "cs.events.RequestStateChanged") == 0 && c->uses.finished) {
        const Cs__Events__RequestStateChanged *m =
            (const Cs__Events__RequestStateChanged *)e->message;
        const ProtobufCEnumValue *v =
            protobuf_c_enum_descriptor_get_value(&cs__events__state__descriptor, (int)m->state);
        audit_fact(c->report, "end", "%s at %s", v == NULL ? "?" : v->name, at);
    }
}

static enum cs_rc check_event(struct checking *c, const struct audit_place *where,
                              const struct cs_event *e, struct cs_err *err)
{
    if (strcmp(e->type->name, "cs.results.SignatureMade") == 0)
        c->made += cs_uses_count(e->message);
    CS_TRY(audit_uses_event(&c->uses, where, e, err));
    if (strcmp(e->header->aggregate_id, c->p.request) == 0)
        report_facts(c, e);
    CS_TRY(audit_names_learn(&c->names, e, c->a, err));
    audit_summary_add(c->summary, e, c->a);
    /* A receipt proves only that the request's final state is in the log. */
    return c->p.kind == CS_PROOF_RECEIPT ? CS_OK
                                         : audit_chain_event(&c->chain, where, e, c->a, err);
}

static enum cs_rc check_leaf(struct checking *c, const struct cs_proof_leaf *l, struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    struct cs_event e;
    struct cs_event carried;
    struct cs_err why = {0};
    struct audit_place where = {.has_leaf = true, .leaf = l->index};
    cs_arena_reset(c->a);
    if (cs_proof_leaf_check(l, &c->o.checkpoint.head, &why) != CS_OK) {
        audit_finding(c->report, AUDIT_INTEGRITY, &where, why.code, "%s", why.msg);
        return CS_OK;
    }
    if (cs_message_unpack(&cs__audit__log_entry__descriptor, l->entry, c->a, &m, &why) != CS_OK) {
        audit_finding(c->report, AUDIT_INTEGRITY, &where, "audit.entry",
                      "the leaf is not a valid log entry");
        return CS_OK;
    }
    const Cs__Audit__LogEntry *entry = (const Cs__Audit__LogEntry *)m;
    where.topic = entry->topic;
    where.partition = entry->partition;
    where.offset = entry->offset;
    where.at_ms = entry->timestamp_ms;
    struct cs_opener *opener = audit_trust_newest(&c->o.trust)->opener;
    if (cs_open(opener, cs_bytes(entry->value.data, entry->value.len), entry->topic,
                entry->partition, c->a, &e, &why) == CS_OK &&
        cs_open_carried(opener, &e, c->a, &carried, &why) == CS_OK) {
        if (carried.type != NULL)
            CS_TRY(check_event(c, &where, &carried, err));
        return check_event(c, &where, &e, err);
    }
    audit_finding(c->report, AUDIT_UNAUTHORIZED, &where, why.code,
                  "this record failed verification: %s", why.msg);
    return CS_OK;
}

static enum cs_rc load_registries(struct checking *c, const struct audit_question *q,
                                  struct cs_err *err)
{
    for (size_t i = 0; i < c->p.n_registries; i++)
        CS_TRY(audit_trust_add(&c->o.trust, c->p.registries[i], err));
    if (q->registry != NULL || c->p.n_registries == 0)
        CS_TRY(audit_registry(&c->o, q, err));
    if (c->p.n_registries == 0 && c->o.trust.n == 0 && c->o.trust.refused == 0)
        return cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                           "the proof contains no trust registry, because the registry names other "
                           "organizations; get registry.bin from the operator and pass it with "
                           "--registry");
    if (c->o.trust.refused > 0)
        audit_finding(c->report, AUDIT_UNAUTHORIZED, NULL, "audit.registry_refused",
                      "a trust registry in the proof was not signed by the root key");
    return audit_trust_newest(&c->o.trust) != NULL
               ? CS_OK
               : cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                             "the proof has no trust registry signed by this root key; check that "
                             "root.pub belongs to this installation");
}

static enum cs_rc check_head(struct checking *c, const struct audit_question *q, struct cs_err *err)
{
    if (cs_checkpoint_open(c->p.checkpoint, NULL, &c->o.checkpoint, err) != CS_OK) {
        audit_finding(c->report, AUDIT_INTEGRITY, NULL, err->code, "checkpoint: %s", err->msg);
        return CS_OK;
    }
    CS_TRY(audit_signature(&c->o, q, c->p.checkpoint, c->report, err));
    audit_fact(c->report, "log", "%s, %llu leaves", c->o.checkpoint.origin,
               (unsigned long long)c->o.checkpoint.head.size);
    c->o.cosigned.note = CS_BUF_INIT(CS_NOTE_MAX);
    return audit_witness(q, c->o.source, c->p.checkpoint, c->report, &c->o.cosigned, err);
}

static enum cs_rc check_all_leaves(struct checking *c, struct cs_err *err)
{
    for (size_t i = 0; i < c->p.n_leaves; i++)
        CS_TRY(check_leaf(c, &c->p.leaves[i], err));
    if (CS_GUARD("proof-finished") && !c->uses.finished)
        audit_finding(c->report, AUDIT_INCOMPLETE, NULL, "audit.request_missing",
                      "the final state of request %.64s is not in the proof", c->p.request);
    audit_fact(c->report, "request", "%.64s", c->p.request);
    audit_fact(
        c->report, "proof", "%zu records, %zu evidence files; %s", c->p.n_leaves, c->p.n_blobs,
        c->p.kind == CS_PROOF_RECEIPT
            ? "a receipt, which proves only that the request's final state is in the audit log"
            : "the complete evidence for the request");
    if (c->p.kind == CS_PROOF_RECEIPT)
        return CS_OK;
    /* A file is complete, so no record can still be in transit. */
    CS_TRY(audit_uses_end(&c->uses, INT64_MAX, err));
    CS_TRY(audit_chain_end(&c->chain, INT64_MAX, err));
    if (c->made > 0 && c->chain.verified == 0 && audit_findings(c->report, AUDIT_UNAUTHORIZED) == 0)
        audit_finding(c->report, AUDIT_INCOMPLETE, NULL, "audit.use_not_announced",
                      "the proof shows a signature but has no write-ahead record for it");
    audit_report_set_summary(c->report, audit_summary_json(c->summary, &c->names, c->o.source));
    return CS_OK;
}

static enum cs_rc check(struct checking *c, const struct audit_question *q, struct cs_err *err)
{
    c->summary = audit_summary_new(c->p.request);
    if (c->summary == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(audit_names_init(&c->names, err));
    CS_TRY(audit_trust_open(&c->o.trust, q->trust_root, err));
    CS_TRY(load_registries(c, q, err));
    CS_TRY(cs_log_source_virtual(&c->p, fetch_blob, &c->o.source, err));
    CS_TRY(check_head(c, q, err));
    CS_TRY(audit_uses_init(&c->uses, c->report, err));
    c->uses.some = true;
    c->uses.request = c->p.request;
    CS_TRY(audit_chain_init(&c->chain, c->report, c->o.source, &c->o.trust, err));
    c->chain.request = c->p.request; /* a write-ahead record may cover other requests too */
    if (audit_findings(c->report, AUDIT_INTEGRITY) > 0)
        return CS_OK;
    return check_all_leaves(c, err);
}

enum cs_rc audit_check(const struct audit_question *q, struct cs_bytes file,
                       struct audit_report *report, struct cs_err *err)
{
    CS_AUTO(cs_arena) all = cs_arena_new(ARENA);
    struct checking *c = cs_calloc(1, sizeof(*c));
    if (all == NULL || c == NULL || (c->a = cs_arena_new(LEAF_ARENA)) == NULL) {
        cs_free(c);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    c->report = report;
    enum cs_rc rc = cs_proof_parse(file, all, &c->p, err);
    if (rc == CS_OK)
        rc = check(c, q, err);
    audit_summary_free(c->summary);
    audit_names_done(&c->names);
    audit_uses_done(&c->uses);
    audit_chain_done(&c->chain);
    audit_opened_done(&c->o);
    cs_arena_free(c->a);
    cs_free(c);
    return rc;
}
