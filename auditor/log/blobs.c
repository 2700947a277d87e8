/* Evidence and manifests, copied; see blobs.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "blobs.h"

#include "base/arena.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "leaf.h"

#include "proto/evidence.pb-c.h"

#include <string.h>

enum { BLOB_MAX = 64 << 20, GIVE_UP_MS = 24 * 3600 * 1000 };

/* The one that the evidence's inspection names. The log has it already, unless a lost Kafka took
 * the record of the inspection with it. */
static enum cs_rc copy_manifest(struct cs_blobs *from, struct store *to, struct cs_bytes evidence,
                                struct cs_err *err)
{
    char names[LEAF_BLOBS][STATE_BLOB];
    ProtobufCMessage *m = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(2 * (size_t)BLOB_MAX);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (cs_message_unpack(&cs__evidence__evidence_bundle__descriptor, evidence, a, &m, NULL) !=
        CS_OK)
        return CS_OK; /* verifying says what is wrong with it */
    const struct cs_record inspection = {
        .value = cs_field_bytes(&((const Cs__Evidence__EvidenceBundle *)m)->inspection)};
    return leaf_blobs(&inspection, a, names) == 0 ? CS_OK : blobs_copy(from, to, names[0], err);
}

enum cs_rc blobs_copy(struct cs_blobs *from, struct store *to, const char *name, struct cs_err *err)
{
    char target[STATE_BLOB];
    char hex[2 * CS_SHA256_SIZE + 1];
    CS_AUTO_BUF bytes = CS_BUF_INIT(BLOB_MAX);
    const char *slash = strchr(name, '/');
    if (slash == NULL)
        return cs_err_set(err, CS_INVALID, "'%s' is not a valid name for a file in the audit log",
                          name);
    CS_TRY(cs_strf(target, sizeof(target), err, "bundles/%s", slash + 1));
    if (store_has(to, target))
        return CS_OK;
    CS_TRY(cs_blob_get(from, name, &bytes, err));
    cs_sha256_hex(bytes.ptr, bytes.len, hex);
    if (CS_GUARD("audit-blob-digest") && strcmp(hex, slash + 1) != 0)
        return cs_err_code(err, CS_INVALID, "auditor.blob",
                           "the file %s does not match its name: its digest is %s", name, hex);
    if (cs_str_starts(name, "evidence/"))
        CS_TRY(copy_manifest(from, to, cs_buf_view(&bytes), err));
    return store_put_later(to, target, cs_buf_view(&bytes), err);
}

bool blobs_store_unavailable(const struct cs_err *err)
{
    return err->rc == CS_RETRY && cs_str_starts(err->code, "blob.");
}

bool blobs_retry(struct cs_blobs *from, struct store *to, int64_t now_ms)
{
    struct state *s = store_state(to);
    bool changed = false;
    for (size_t i = s->n_wanted; i-- > 0;) {
        struct cs_err err = {0};
        const enum cs_rc rc = blobs_copy(from, to, s->wanted[i].name, &err);
        const bool given_up = rc != CS_OK && !blobs_store_unavailable(&err) &&
                              now_ms - s->wanted[i].since_ms > GIVE_UP_MS;
        if (given_up)
            cs_log_error("blob.given_up", CS_KS("blob", s->wanted[i].name), CS_KERR(&err));
        if (rc == CS_OK || given_up) {
            state_unwant(s, i);
            changed = true;
        }
    }
    return changed;
}
