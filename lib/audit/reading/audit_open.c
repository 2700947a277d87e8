/* First reading of a log; see audit_open.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_open.h"

#include "adapter/logsource/tiles.h"
#include "audit/audit_resume.h"
#include "audit/checks/audit_refused.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/message.h"
#include "proof/proof.h"

#include "proto/audit.pb-c.h"

#include <string.h>
#include <unistd.h>

void audit_opened_done(struct audit_opened *o)
{
    audit_trust_done(&o->trust);
    cs_buf_done(&o->note);
    cs_buf_done(&o->cosigned.note);
    cs_log_source_close(o->source);
    o->source = NULL;
}

static enum cs_rc learn(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    struct audit_opened *o = self;
    if (l->entry == NULL)
        return CS_OK;
    if (strcmp(l->entry->topic, "cs.quarantine") == 0)
        o->evidence_lost = o->evidence_lost || audit_declares_evidence(l);
    if (strcmp(l->entry->topic, "cs.config") != 0)
        return CS_OK;
    return audit_trust_learn(&o->trust, cs_bytes(l->entry->value.data, l->entry->value.len),
                             l->arena, err);
}

enum cs_rc audit_registry(struct audit_opened *o, const struct audit_question *q,
                          struct cs_err *err)
{
    char beside[600];
    CS_AUTO_BUF bytes = CS_BUF_INIT(CS_ENVELOPE_MAX);
    const char *slash = strrchr(q->trust_root, '/');
    const char *path = q->registry;
    if (path == NULL) {
        CS_TRY(cs_strf(beside, sizeof(beside), err, "%.*sregistry.bin",
                       slash == NULL ? 0 : (int)(slash - q->trust_root + 1), q->trust_root));
        path = beside;
        if (access(path, R_OK) != 0)
            return CS_OK;
    }
    CS_TRY(cs_file_read(path, &bytes, err));
    return audit_trust_add(&o->trust, cs_buf_view(&bytes), err);
}

static enum cs_rc read_key(const char *given, struct cs_note_key *out, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(4096);
    if (access(given, R_OK) != 0)
        return cs_note_key_parse(given, out, err);
    CS_TRY(cs_file_read(given, &text, err));
    const char *line = cs_buf_cstr(&text);
    return line == NULL ? cs_err_set(err, CS_INVALID, "%s: too long to be a verifier key", given)
                        : cs_note_key_parse(line, out, err);
}

static void note_signer(struct audit_report *report, const struct cs_note_key *k)
{
    CS_AUTO_BUF text = CS_BUF_INIT(512);
    if (cs_note_key_format(k, &text, NULL) == CS_OK && cs_buf_cstr(&text) != NULL)
        audit_fact(report, "signed by", "%s", cs_buf_cstr(&text));
}

/* Whether the registry says that this is an auditor's key. */
static bool is_auditor(const struct audit_trust *t, const uint8_t *public_key)
{
    struct cs_trust_key k;
    const struct audit_version *v = audit_trust_newest(t);
    for (size_t i = 0; v != NULL && cs_trust_service_key_at(v->trust, i, &k); i++) {
        if (cs_proof_signs_logs(&k) && memcmp(k.public_key, public_key, 32) == 0)
            return true;
    }
    return false;
}

static enum cs_rc check_given(struct audit_opened *o, const char *given, struct cs_bytes note,
                              struct audit_report *report, struct cs_err *err)
{
    struct cs_note_key k;
    CS_TRY(read_key(given, &k, err));
    if (cs_checkpoint_open(note, &k, &o->checkpoint, err) != CS_OK) {
        audit_finding(report, AUDIT_INTEGRITY, NULL, err->code, "checkpoint: %s", err->msg);
        return CS_OK;
    }
    note_signer(report, &k);
    if (audit_trust_newest(&o->trust) != NULL && !is_auditor(&o->trust, k.public_key))
        audit_finding(report, AUDIT_UNAUTHORIZED, NULL, "audit.log_key",
                      "the audit log's key is not an auditor key in the trust registry");
    return CS_OK;
}

static enum cs_rc check_registered(struct audit_opened *o, struct cs_bytes note,
                                   struct audit_report *report, struct cs_err *err)
{
    struct cs_note_key by;
    const struct audit_version *v = audit_trust_newest(&o->trust);
    const enum cs_rc rc = cs_proof_checkpoint(note, v->trust, &o->checkpoint, &by, err);
    if (rc == CS_OK)
        note_signer(report, &by);
    else if (rc == CS_DENIED)
        audit_finding(report, AUDIT_INTEGRITY, NULL, err->code, "checkpoint: %s", err->msg);
    return rc == CS_DENIED ? CS_OK : rc;
}

static enum cs_rc read_since(struct audit_opened *o, const struct audit_question *q,
                             struct cs_err *err)
{
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    if (q->since == NULL)
        return CS_OK;
    CS_TRY(cs_file_read(q->since, &note, err));
    CS_TRY(cs_checkpoint_open(cs_buf_view(&note), NULL, &o->earlier, err));
    o->has_earlier = true;
    return CS_OK;
}

static void note_head(const struct audit_opened *o, struct audit_report *report)
{
    CS_AUTO_STR root = cs_base64_encode(o->checkpoint.head.root.b, 32);
    audit_fact(report, "log", "%s", o->checkpoint.origin);
    audit_fact(report, "leaves", "%llu", (unsigned long long)o->checkpoint.head.size);
    audit_fact(report, "root", "%s", root == NULL ? "" : root);
}

enum cs_rc audit_signature(struct audit_opened *o, const struct audit_question *q,
                           struct cs_bytes note, struct audit_report *report, struct cs_err *err)
{
    if (q->log_key != NULL)
        return check_given(o, q->log_key, note, report, err);
    if (audit_trust_newest(&o->trust) == NULL)
        return cs_err_code(
            err, CS_NOT_FOUND, "audit.no_registry",
            "no trust registry signed by this root key was found in the audit log or next to the "
            "trust root; check that root.pub belongs to this installation");
    return check_registered(o, note, report, err);
}

/* What an earlier audit of this log saw. */
static const struct cs_tlog_head *remembered(const struct audit_opened *o,
                                             const struct audit_question *q)
{
    const struct audit_resume *m = q->memory;
    return m != NULL && m->known && strcmp(m->origin, o->checkpoint.origin) == 0 ? &m->head : NULL;
}

static enum cs_rc first_reading(struct audit_opened *o, const struct audit_question *q,
                                struct audit_report *report, struct cs_err *err)
{
    CS_TRY(cs_log_source_fetch(o->source, "checkpoint", &o->note, err));
    if (cs_checkpoint_open(cs_buf_view(&o->note), NULL, &o->checkpoint, err) != CS_OK) {
        audit_finding(report, AUDIT_INTEGRITY, NULL, err->code, "checkpoint: %s", err->msg);
        return CS_OK;
    }
    note_head(o, report);
    CS_TRY(audit_witness(q, o->source, cs_buf_view(&o->note), report, &o->cosigned, err));
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .earlier = o->has_earlier ? &o->earlier.head : NULL,
                                 .cosigned = o->cosigned.other ? &o->cosigned.head : NULL,
                                 .remembered = remembered(o, q),
                                 .report = report,
                                 .progress = report,
                                 .what = "integrity",
                                 .self = o,
                                 .leaf = learn};
    CS_TRY(audit_walk(&w, err));
    CS_TRY(audit_registry(o, q, err));
    return audit_signature(o, q, cs_buf_view(&o->note), report, err);
}

enum cs_rc audit_open_begin(const struct audit_question *q, struct audit_opened *out,
                            struct cs_err *err)
{
    *out = (struct audit_opened){.note = CS_BUF_INIT(CS_NOTE_MAX),
                                 .cosigned = {.note = CS_BUF_INIT(CS_NOTE_MAX)}};
    CS_TRY(audit_trust_open(&out->trust, q->trust_root, err));
    CS_TRY(cs_log_source_open(q->log, q->ca_file, &out->source, err));
    return read_since(out, q, err);
}

enum cs_rc audit_open(const struct audit_question *q, struct audit_report *report,
                      struct audit_opened *out, struct cs_err *err)
{
    CS_TRY(audit_open_begin(q, out, err));
    return first_reading(out, q, report, err);
}

/* --- only what is new ------------------------------------------------------------------------- */

/* Whether the log still has that older tree, by a proof from its tiles. */
static bool continues(const struct audit_opened *o, const struct cs_tlog_head *old)
{
    struct cs_tlog_proof proof;
    const struct cs_tlog_head *now = &o->checkpoint.head;
    const struct cs_tlog_tiles tiles = cs_log_source_tiles(o->source);
    if (old->size == 0 || old->size == now->size)
        return old->size == 0 || memcmp(old->root.b, now->root.b, sizeof(now->root.b)) == 0;
    return cs_tlog_prove_consistency(&tiles, old->size, now->size, &proof, NULL) == CS_OK &&
           cs_tlog_check_consistency(old, now, &proof, NULL) == CS_OK;
}

/* Whether witnesses are content; nobody hears of it yet. */
static bool is_witnessed(struct audit_opened *o, const struct audit_question *q)
{
    struct cs_err why = {0};
    CS_AUTO(audit_report) silent = audit_report_new(stderr, true);
    if (silent == NULL ||
        audit_witness(q, o->source, cs_buf_view(&o->note), silent, &o->cosigned, &why) != CS_OK)
        return false;
    return audit_is_clean(silent) && (!o->cosigned.other || continues(o, &o->cosigned.head));
}

static bool read_new(const struct audit_question *q, struct audit_report *report,
                     struct audit_opened *o)
{
    struct cs_err why = {0};
    size_t damages = 0;
    const size_t registries = o->trust.n;
    const struct audit_resume *m = q->memory;
    if (cs_log_source_fetch(o->source, "checkpoint", &o->note, NULL) != CS_OK ||
        cs_checkpoint_open(cs_buf_view(&o->note), NULL, &o->checkpoint, NULL) != CS_OK ||
        strcmp(m->origin, o->checkpoint.origin) != 0 || o->checkpoint.head.size < m->head.size)
        return false;
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .below = &m->edge,
                                 .damages = &damages,
                                 .progress = report,
                                 .what = "integrity",
                                 .self = o,
                                 .leaf = learn};
    if (audit_walk(&w, &why) != CS_OK || damages > 0 || audit_registry(o, q, NULL) != CS_OK ||
        o->trust.refused > 0)
        return false;
    /* What was verified when its evidence was there rests on nothing now. */
    if (o->evidence_lost && CS_GUARD("audit-new-loss"))
        return false;
    /* Another registry may revoke what was believed before. */
    return !CS_GUARD("audit-new-registry") || o->trust.n == registries;
}

bool audit_open_new(const struct audit_question *q, struct audit_report *report,
                    struct audit_opened *o)
{
    return read_new(q, report, o) && (!o->has_earlier || continues(o, &o->earlier.head)) &&
           is_witnessed(o, q);
}

enum cs_rc audit_open_tell(const struct audit_question *q, struct audit_report *report,
                           struct audit_opened *o, struct cs_err *err)
{
    note_head(o, report);
    CS_TRY(audit_witness(q, o->source, cs_buf_view(&o->note), report, &o->cosigned, err));
    return audit_signature(o, q, cs_buf_view(&o->note), report, err);
}

static enum cs_rc read_head(struct audit_opened *o, const struct audit_question *q,
                            struct audit_report *report, struct cs_err *err)
{
    CS_TRY(audit_open_begin(q, o, err));
    CS_TRY(cs_log_source_fetch(o->source, "checkpoint", &o->note, err));
    if (cs_checkpoint_open(cs_buf_view(&o->note), NULL, &o->checkpoint, err) != CS_OK) {
        audit_finding(report, AUDIT_INTEGRITY, NULL, err->code, "checkpoint: %s", err->msg);
        return CS_OK;
    }
    note_head(o, report);
    CS_TRY(audit_registry(o, q, err));
    return audit_signature(o, q, cs_buf_view(&o->note), report, err);
}

enum cs_rc audit_head(const struct audit_question *q, struct audit_report *report,
                      struct cs_tlog_head *out, struct cs_err *err)
{
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = read_head(o, q, report, err);
    *out = o->checkpoint.head;
    audit_opened_done(o);
    cs_free(o);
    return rc;
}
