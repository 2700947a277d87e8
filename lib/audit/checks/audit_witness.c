/* Counts the witnesses' cosignatures on a checkpoint.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_witness.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "tlog/cosignature.h"

#include <string.h>
#include <unistd.h>

struct count {
    size_t good;
    int64_t newest_s;
};

static enum cs_rc read_key(const char *given, struct cs_note_key *out, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(4096);
    if (access(given, R_OK) != 0)
        return cs_cosigner_parse(given, out, err);
    CS_TRY(cs_file_read(given, &text, err));
    const char *line = cs_buf_cstr(&text);
    return line == NULL ? cs_err_set(err, CS_INVALID, "%s: too long to be a verifier key", given)
                        : cs_cosigner_parse(line, out, err);
}

/* A key that is listed twice is counted once. */
static bool named_before(const struct cs_note_key keys[AUDIT_WITNESSES], size_t i)
{
    for (size_t k = 0; k < i; k++) {
        if (memcmp(keys[k].public_key, keys[i].public_key, sizeof(keys[k].public_key)) == 0)
            return true;
    }
    return false;
}

static enum cs_rc count_on(const struct audit_question *q, struct cs_bytes note,
                           struct audit_report *report, struct count *out, struct cs_err *err)
{
    struct cs_note_key keys[AUDIT_WITNESSES];
    *out = (struct count){0};
    for (size_t i = 0; i < q->n_witnesses; i++) {
        struct cs_err why = {0};
        int64_t at_s = 0;
        CS_TRY(read_key(q->witnesses[i], &keys[i], err));
        if (named_before(keys, i))
            continue;
        const enum cs_rc rc = cs_cosignature_check(note, &keys[i], &at_s, &why);
        if (rc == CS_OK)
            out->good++;
        if (rc == CS_OK && at_s > out->newest_s)
            out->newest_s = at_s;
        if (rc != CS_OK && strcmp(why.code, "cosignature.bad") == 0)
            audit_finding(report, AUDIT_INTEGRITY, NULL, why.code, "%s", why.msg);
    }
    return CS_OK;
}

/* Reads the checkpoint that the log keeps for its witnesses, which may be slightly older. */
static enum cs_rc read_cosigned(struct cs_log_source *source, const struct cs_checkpoint *now,
                                struct cs_buf *note, struct cs_checkpoint *out, struct cs_err *err)
{
    CS_TRY(cs_log_source_fetch(source, "checkpoint.cosigned", note, err));
    CS_TRY(cs_checkpoint_open(cs_buf_view(note), NULL, out, err));
    return strcmp(out->origin, now->origin) == 0 && out->head.size <= now->head.size
               ? CS_OK
               : cs_err_set(err, CS_INVALID, "the cosigned checkpoint belongs to another log");
}

static void report_witnesses(struct audit_report *report, const struct audit_question *q,
                             const struct count *n, uint64_t size)
{
    char at[CS_TIME_TEXT] = "never";
    if (n->newest_s > 0 && n->newest_s < INT64_MAX / 1000)
        cs_time_format(n->newest_s * 1000, at);
    audit_fact(report, "witnessed", "by %zu of %zu witnesses, up to leaf %llu, last at %s", n->good,
               q->n_witnesses, (unsigned long long)size, at);
}

enum cs_rc audit_witness(const struct audit_question *q, struct cs_log_source *source,
                         struct cs_bytes note, struct audit_report *report,
                         struct audit_witnessed *out, struct cs_err *err)
{
    struct cs_checkpoint now;
    struct cs_checkpoint kept;
    struct count n;
    const size_t quorum = q->witness_quorum > 0 ? q->witness_quorum : q->n_witnesses;
    out->other = false;
    if (q->n_witnesses == 0)
        return CS_OK;
    CS_TRY(cs_checkpoint_open(note, NULL, &now, err));
    CS_TRY(count_on(q, note, report, &n, err));
    out->head = now.head;
    if (n.good < quorum && read_cosigned(source, &now, &out->note, &kept, NULL) == CS_OK) {
        struct count older;
        CS_TRY(count_on(q, cs_buf_view(&out->note), report, &older, err));
        out->other = older.good > n.good;
        if (older.good > n.good) {
            n = older;
            out->head = kept.head;
        }
    }
    report_witnesses(report, q, &n, out->head.size);
    if (CS_GUARD("audit-witness-quorum") && n.good < quorum)
        audit_finding(report, AUDIT_INTEGRITY, NULL, "audit.witness_quorum",
                      "only %zu of the %zu required witnesses cosigned the checkpoint, so other "
                      "readers may have been shown a different log",
                      n.good, quorum);
    return CS_OK;
}
