/* Matches a file's digests with events and blobs of the audit log; see audit_find.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_find.h"

#include "audit/audit_table.h"
#include "audit/checks/audit_chain.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "codec/uses.h"

#include "proto/audit.pb-c.h"
#include "proto/commands.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/files.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { SHA256 = 32, BLOB_MAX = 64 << 20, ARENA = 512 << 20 };

static bool is_hash(const ProtobufCBinaryData *field, const uint8_t *sha256)
{
    return cs_bytes_eq(cs_field_bytes(field), cs_bytes(sha256, SHA256));
}

static bool lists_file(const ProtobufCMessage *m, const uint8_t *sha256)
{
    bool found = false;
    if (m->descriptor == &cs__evidence__manifest__descriptor) {
        const Cs__Evidence__Manifest *manifest = (const Cs__Evidence__Manifest *)m;
        for (size_t i = 0; i < manifest->n_items; i++)
            found = found || is_hash(&manifest->items[i]->sha256, sha256);
    } else {
        const Cs__Files__SignedFiles *list = (const Cs__Files__SignedFiles *)m;
        for (size_t i = 0; i < list->n_files; i++)
            found = found || is_hash(&list->files[i]->sha256, sha256);
    }
    return found;
}

enum cs_rc audit_find_inner(struct cs_log_source *source, const struct cs_event *e,
                            const uint8_t *sha256, enum audit_match *out, struct cs_err *err)
{
    const ProtobufCMessageDescriptor *type = e->message->descriptor;
    const bool is_result = type == &cs__results__signing_completed__descriptor;
    struct cs_bytes name = {0};
    *out = AUDIT_MATCH_NONE;
    if (is_result)
        name = cs_field_bytes(
            &((const Cs__Results__SigningCompleted *)e->message)->signed_files_sha256);
    else if (type == &cs__results__inspection_completed__descriptor &&
             ((const Cs__Results__InspectionCompleted *)e->message)->items > 1)
        name = cs_field_bytes(
            &((const Cs__Results__InspectionCompleted *)e->message)->manifest_sha256);
    if (name.len == 0)
        return CS_OK;
    CS_AUTO_BUF blob = CS_BUF_INIT(BLOB_MAX);
    const enum cs_rc rc = audit_blob(source, name, &blob, err);
    if (rc != CS_OK || memmem(blob.ptr, blob.len, sha256, SHA256) == NULL)
        return rc == CS_RETRY ? rc : CS_OK;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    ProtobufCMessage *m = NULL;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_message_unpack(is_result ? &cs__files__signed_files__descriptor
                                       : &cs__evidence__manifest__descriptor,
                             cs_buf_view(&blob), a, &m, err));
    if (lists_file(m, sha256))
        *out = is_result ? AUDIT_MATCH_SIGNED : AUDIT_MATCH_SUBMITTED;
    return CS_OK;
}

/* --- one file in the whole log ---------------------------------------------------------------- */

enum { ITEM_ID = 32 };

/* What the log has shown so far of a request that refers to the file. */
struct candidate {
    char signature_item[ITEM_ID]; /* the item whose signature the file has; "": none */
};

struct finder {
    const struct cs_identity *file;
    struct audit_opened *o;
    struct cs_opener *opener;
    struct audit_table *candidates;   /* struct candidate, by request id */
    struct audit_table *same_content; /* keys are "REQUEST ITEM" */
    struct audit_found best;
};

static void offer(struct finder *f, const char *request_id, enum audit_match match)
{
    if (match == AUDIT_MATCH_NONE || match < f->best.match)
        return;
    f->best.match = match;
    cs_str_cut(f->best.request_id, sizeof(f->best.request_id), request_id);
}

static enum cs_rc add_operation(struct finder *f, const struct cs_use *use, struct cs_err *err)
{
    char key[sizeof(f->best.request_id) + ITEM_ID];
    snprintf(key, sizeof(key), "%.36s %.31s", use->request_id, use->item_id);
    for (size_t i = 0; i < f->file->n_digests; i++) {
        const struct cs_identity_digest *d = &f->file->digests[i];
        if (cs_bytes_eq(use->digest, cs_bytes(d->bytes, d->len)) &&
            audit_table_add(f->same_content, key, strlen(key), NULL) == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    for (size_t i = 0; i < f->file->n_signatures; i++) {
        if (!cs_bytes_eq(use->signature_sha256, cs_bytes(f->file->signatures[i], SHA256)))
            continue;
        struct candidate *c =
            audit_table_add(f->candidates, use->request_id, strlen(use->request_id), NULL);
        if (c == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        cs_str_cut(c->signature_item, sizeof(c->signature_item), use->item_id);
    }
    return CS_OK;
}

/* Returns whether the log has the signed hash of the item. The id of an appended signature is the
 * item's id, a dash and a number. */
static bool has_signed_hash(const struct finder *f, const Cs__Results__SigningCompleted *result,
                            const char *id)
{
    const struct cs_bytes item_id = cs_bytes(id, strcspn(id, "-"));
    CS_AUTO_BUF blob = CS_BUF_INIT(BLOB_MAX);
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    ProtobufCMessage *m = NULL;
    bool found = cs_bytes_eq(item_id, cs_bytes_str("0")); /* the artifact itself */
    if (a == NULL ||
        audit_blob(f->o->source, cs_field_bytes(&result->signed_files_sha256), &blob, NULL) !=
            CS_OK ||
        cs_message_unpack(&cs__files__signed_files__descriptor, cs_buf_view(&blob), a, &m, NULL) !=
            CS_OK)
        return found;
    const Cs__Files__SignedFiles *list = (const Cs__Files__SignedFiles *)m;
    for (size_t i = 0; i < list->n_files; i++)
        found = found || cs_bytes_eq(item_id, cs_bytes_str(list->files[i]->item_id));
    return found;
}

/* The signing operations of a job precede its result in the log. */
static enum audit_match match_result(const struct finder *f, const Cs__Results__SigningCompleted *m)
{
    char key[sizeof(f->best.request_id) + ITEM_ID];
    if (m->signed_artifact == NULL || m->verified_only)
        return AUDIT_MATCH_NONE;
    if (is_hash(&m->signed_artifact->sha256, f->file->sha256))
        return AUDIT_MATCH_SIGNED;
    const struct candidate *c =
        audit_table_get(f->candidates, m->request_id, strlen(m->request_id));
    if (c == NULL)
        return AUDIT_MATCH_NONE;
    snprintf(key, sizeof(key), "%.36s %s", m->request_id, c->signature_item);
    const bool hash_recorded = has_signed_hash(f, m, c->signature_item);
    return !hash_recorded && audit_table_get(f->same_content, key, strlen(key)) != NULL
               ? AUDIT_MATCH_SIGNATURE
               : AUDIT_MATCH_MODIFIED;
}

static enum cs_rc add_leaf(void *self, const struct audit_leaf *leaf, struct cs_err *err)
{
    struct finder *f = self;
    struct cs_event e;
    struct cs_use use;
    enum audit_match inner = AUDIT_MATCH_NONE;
    if (leaf->entry == NULL ||
        (strcmp(leaf->entry->topic, "cs.results") != 0 &&
         strcmp(leaf->entry->topic, "cs.commands") != 0) ||
        cs_open(f->opener, cs_field_bytes(&leaf->entry->value), leaf->entry->topic,
                leaf->entry->partition, leaf->arena, &e, NULL) != CS_OK)
        return CS_OK;
    for (struct cs_uses at = {0}; cs_uses_next(e.message, &at, &use);)
        CS_TRY(add_operation(f, &use, err));
    CS_TRY(audit_find_inner(f->o->source, &e, f->file->sha256, &inner, err));
    offer(f, e.header->aggregate_id, inner);
    if (e.message->descriptor == &cs__results__signing_completed__descriptor)
        offer(f, e.header->aggregate_id,
              match_result(f, (const Cs__Results__SigningCompleted *)e.message));
    if (e.message->descriptor != &cs__commands__request_submitted__descriptor)
        return CS_OK;
    const Cs__Common__Artifact *artifact =
        ((const Cs__Commands__RequestSubmitted *)e.message)->artifact;
    if (artifact != NULL && is_hash(&artifact->sha256, f->file->sha256))
        offer(f, e.header->aggregate_id, AUDIT_MATCH_SUBMITTED);
    return CS_OK;
}

static enum cs_rc find(struct finder *f, const struct audit_question *q,
                       struct audit_report *report, struct cs_err *err)
{
    if (f->o == NULL || f->candidates == NULL || f->same_content == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(audit_open(q, report, f->o, err));
    const struct audit_version *newest = audit_trust_newest(&f->o->trust);
    if (newest == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                           "no trust registry signed by this root key was found; check that "
                           "root.pub belongs to this installation");
    f->opener = newest->opener;
    const struct audit_walk w = {.source = f->o->source,
                                 .head = f->o->checkpoint.head,
                                 .progress = report,
                                 .what = "files",
                                 .self = f,
                                 .leaf = add_leaf};
    CS_TRY(audit_walk(&w, err));
    return f->best.match != AUDIT_MATCH_NONE
               ? CS_OK
               : cs_err_code(err, CS_NOT_FOUND, "audit.file_missing",
                             "no request in the audit log has this file's SHA-256 or signature");
}

enum cs_rc audit_find_file(const struct audit_question *q, const struct cs_identity *file,
                           struct audit_report *report, struct audit_found *out, struct cs_err *err)
{
    struct finder f = {.file = file,
                       .o = cs_calloc(1, sizeof(*f.o)),
                       .candidates = audit_table_new(sizeof(struct candidate)),
                       .same_content = audit_table_new(sizeof(bool))};
    const enum cs_rc rc = find(&f, q, report, err);
    if (rc == CS_OK)
        *out = f.best;
    if (f.o != NULL)
        audit_opened_done(f.o);
    cs_free(f.o);
    audit_table_free(f.candidates);
    audit_table_free(f.same_content);
    return rc;
}
