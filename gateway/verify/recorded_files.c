/* Joins a request's manifest with the signer's records; see recorded_files.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "recorded_files.h"

#include "audit/checks/audit_chain.h"
#include "audit/reading/audit_index_read.h"
#include "audit_source.h"
#include "base/hash_map.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/message.h"
#include "codec/uses.h"
#include "crypto/hash.h"

#include "proto/audit.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/files.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/signer_internal.pb-c.h"

#include <string.h>

enum { BLOB_MAX = 64 << 20, BLOB_NAME = 160 };

/* A manifest item, or an appended signature of one, by its id. */
struct slot {
    struct cs_map_link link;
    const char *id;
    struct recorded_file *file;
    bool embeds; /* the request makes an embedded signature under this id */
    struct recorded_signature signature;
};

struct loader {
    struct gateway *g;
    const Cs__Store__RequestRecord *r;
    struct cs_arena *a;
    struct cs_map by_id;
    struct slot *slots; /* in the order in which the signer signs the files of one level */
    size_t n_slots;
    struct cs_log_source *log; /* set while the audit log is read */
};

static struct slot *find_slot(const struct loader *l, const char *id)
{
    struct slot *s = cs_map_find(&l->by_id, cs_map_hash_text(id));
    while (s != NULL && strcmp(s->id, id) != 0)
        s = cs_map_find_next(&s->link);
    return s;
}

static struct cs_bytes copy_of(const struct loader *l, struct cs_bytes b)
{
    const void *p = b.len == 0 ? NULL : cs_arena_memdup(l->a, b.ptr, b.len);
    return cs_bytes(p, p == NULL ? 0 : b.len);
}

/* Sets *out to NULL if the blob is missing or damaged. */
static enum cs_rc read_blob(const struct loader *l, const char *name,
                            const ProtobufCMessageDescriptor *type, ProtobufCMessage **out,
                            struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(BLOB_MAX);
    const enum cs_rc rc = cs_blob_get(l->g->blobs, name, &bytes, err);
    *out = NULL;
    if (rc == CS_NOT_FOUND && cs_blobs_empty(l->g->blobs))
        return cs_err_set(err, CS_RETRY, "the artifact store is empty; check that it is mounted");
    if (rc != CS_OK)
        return rc == CS_NOT_FOUND || rc == CS_LIMIT ? CS_OK : rc;
    if (cs_message_unpack(type, copy_of(l, cs_buf_view(&bytes)), l->a, out, NULL) != CS_OK)
        *out = NULL;
    return CS_OK;
}

/* --- the manifest ----------------------------------------------------------------------------- */

static void add_slot(struct loader *l, const char *id, struct recorded_file *file, bool embeds)
{
    struct slot *s = &l->slots[l->n_slots++];
    *s = (struct slot){.id = id, .file = file, .embeds = embeds};
    cs_map_add(&l->by_id, &s->link, cs_map_hash_text(id));
}

static struct cs_bytes inspected_digest(const Cs__Evidence__ManifestItem *it)
{
    for (size_t i = 0; i < it->n_digests; i++) {
        if (strcmp(it->digests[i]->algorithm, "sha256") == 0)
            return cs_field_bytes(&it->digests[i]->digest);
    }
    return it->n_digests == 0 ? cs_bytes(NULL, 0) : cs_field_bytes(&it->digests[0]->digest);
}

static enum cs_rc add_item(struct loader *l, const Cs__Evidence__ManifestItem *it,
                           struct recorded_file *file, struct cs_err *err)
{
    const bool output = it->output_of[0] != '\0';
    const bool embeds = it->signing != NULL && !output;
    const struct slot *covered = output ? find_slot(l, it->output_of) : NULL;
    *file = (struct recorded_file){.path = it->path,
                                   .role = output   ? FILE_SIGNATURE
                                           : embeds ? FILE_EMBEDDED
                                                    : FILE_UNCHANGED,
                                   .completed = l->r->state == CS__EVENTS__STATE__STATE_COMPLETED,
                                   .may_be_signed =
                                       it->n_signers > 0 || (!embeds && it->container[0] != '\0'),
                                   .sha256 = cs_field_bytes(&it->sha256),
                                   .digest = inspected_digest(it)};
    if (covered != NULL && covered->file->role == FILE_UNCHANGED)
        covered->file->role = FILE_DETACHED;
    add_slot(l, it->item_id, file, embeds);
    for (size_t k = 0; k < it->n_appended; k++) {
        const char *id = cs_arena_printf(l->a, "%s-%zu", it->item_id, k + 1);
        if (id == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        add_slot(l, id, file, true);
    }
    return CS_OK;
}

/* A container precedes its files, so one pass from the end reaches every level. */
static void mark_containers(const struct loader *l, const Cs__Evidence__Manifest *m,
                            struct recorded_file *files)
{
    for (size_t i = m->n_items - 1; i > 0; i--) {
        const struct slot *in = find_slot(l, m->items[i]->container);
        if (in != NULL && files[i].role != FILE_UNCHANGED && in->file->role != FILE_EMBEDDED)
            in->file->role = FILE_CONTAINER;
    }
}

static enum cs_rc add_manifest(struct loader *l, const Cs__Evidence__Manifest *m,
                               struct recorded_files *out, struct cs_err *err)
{
    size_t slots = m->n_items;
    for (size_t i = 0; i < m->n_items; i++)
        slots += m->items[i]->n_appended;
    l->slots = cs_arena_alloc(l->a, slots * sizeof(*l->slots));
    out->of = cs_arena_alloc(l->a, m->n_items * sizeof(*out->of));
    if (l->slots == NULL || out->of == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (out->n = 0; out->n < m->n_items; out->n++)
        CS_TRY(add_item(l, m->items[out->n], &out->of[out->n], err));
    mark_containers(l, m, out->of);
    return CS_OK;
}

/* --- signatures and signed hashes ------------------------------------------------------------- */

static void add_signed_files(const struct loader *l, const ProtobufCMessage *m)
{
    const Cs__Files__SignedFiles *list = (const Cs__Files__SignedFiles *)m;
    if (list == NULL || !cs_bytes_eq(cs_field_bytes(&list->artifact_sha256),
                                     cs_field_bytes(&l->r->signed_artifact->sha256)))
        return;
    for (size_t i = 0; i < list->n_files; i++) {
        const struct slot *s = find_slot(l, list->files[i]->item_id);
        /* A file that was only updated, such as a wheel's RECORD, must not count as signed. */
        if (s != NULL && s->file->role != FILE_UNCHANGED)
            s->file->signed_sha256 = cs_field_bytes(&list->files[i]->sha256);
    }
}

/* Records the signing operations of a SigningStarted or SignatureMade. 'stored' is the signer's
 * blob that held the event, or NULL. */
static void add_operations(const struct loader *l, const ProtobufCMessage *event,
                           const Cs__Signer__KeydAnswer *stored)
{
    struct cs_use use;
    size_t i = 0;
    for (struct cs_uses at = {0}; event != NULL && cs_uses_next(event, &at, &use); i++) {
        struct slot *s = find_slot(l, use.item_id);
        if (s == NULL || strcmp(use.request_id, l->r->request_id) != 0)
            continue;
        if (stored != NULL && i < stored->n_digests)
            use.digest = cs_field_bytes(&stored->digests[i]);
        if (use.digest.len > 0)
            s->signature.digest = copy_of(l, use.digest);
        if (use.signature_sha256.len > 0)
            s->signature.sha256 = copy_of(l, use.signature_sha256);
    }
}

static bool lacks_signature(const struct slot *s)
{
    return s->embeds && s->signature.sha256.len == 0;
}

static bool lacks_signed_hash(const struct slot *s)
{
    return s->embeds && s->file->signed_sha256.len == 0;
}

/* The signer names the blob of a batch after the batch's first item. */
static enum cs_rc read_from_store(const struct loader *l, struct cs_err *err)
{
    char name[BLOB_NAME];
    ProtobufCMessage *m = NULL;
    for (size_t i = 0; i < l->n_slots; i++) {
        const struct slot *s = &l->slots[i];
        if ((!s->embeds && s->file->role != FILE_SIGNATURE) || s->signature.sha256.len > 0 ||
            cs_strf(name, sizeof(name), NULL, "signatures/%s-%s", l->r->job_id, s->id) != CS_OK)
            continue;
        CS_TRY(read_blob(l, name, &cs__signer__keyd_answer__descriptor, &m, err));
        const Cs__Signer__KeydAnswer *stored = (const Cs__Signer__KeydAnswer *)m;
        if (stored != NULL)
            add_operations(l, cs_uses_in(cs_field_bytes(&stored->made), l->a), stored);
    }
    if (l->n_slots < 2)
        return CS_OK;
    CS_TRY(cs_strf(name, sizeof(name), err, "signatures/%s-files", l->r->job_id));
    CS_TRY(read_blob(l, name, &cs__files__signed_files__descriptor, &m, err));
    add_signed_files(l, m);
    return CS_OK;
}

static enum cs_rc add_log_entry(void *self, const struct audit_leaf *leaf, struct cs_err *err)
{
    const struct loader *l = self;
    const struct cs_bytes value = cs_field_bytes(&leaf->entry->value);
    const struct cs_payload payload = cs_envelope_peek(value, leaf->arena);
    const Cs__Results__SigningCompleted *result =
        cs_payload_as(&payload, &cs__results__signing_completed__descriptor, leaf->arena);
    CS_AUTO_BUF bytes = CS_BUF_INIT(BLOB_MAX);
    ProtobufCMessage *m = NULL;
    (void)err;
    add_operations(l, cs_uses_in(value, leaf->arena), NULL);
    if (result != NULL && result->signed_files_sha256.len > 0 &&
        audit_blob(l->log, cs_field_bytes(&result->signed_files_sha256), &bytes, NULL) == CS_OK &&
        cs_message_unpack(&cs__files__signed_files__descriptor, copy_of(l, cs_buf_view(&bytes)),
                          l->a, &m, NULL) == CS_OK)
        add_signed_files(l, m);
    return CS_OK;
}

static enum cs_rc read_from_log(struct loader *l, struct cs_err *err)
{
    struct audit_question q;
    struct audit_index_read *index = NULL;
    if (!audit_source_get(l->g, &q))
        return CS_OK;
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = audit_index_read_open(&q, o, &index, err);
    l->log = o->source;
    if (rc == CS_OK)
        rc = audit_index_read(index, l->r->request_id, l, add_log_entry, err);
    l->log = NULL;
    audit_index_read_close(index);
    audit_opened_done(o);
    cs_free(o);
    return rc == CS_RETRY || rc == CS_NOMEM ? rc : CS_OK;
}

static enum cs_rc add_signatures(struct loader *l, struct cs_err *err)
{
    bool incomplete = false;
    CS_TRY(read_from_store(l, err));
    for (size_t i = 0; i < l->n_slots; i++)
        incomplete = incomplete || lacks_signature(&l->slots[i]) ||
                     (i > 0 && lacks_signed_hash(&l->slots[i]));
    if (incomplete)
        CS_TRY(read_from_log(l, err));
    for (size_t i = 0; i < l->n_slots; i++) {
        struct slot *s = &l->slots[i];
        s->file->signatures_lost = s->file->signatures_lost || lacks_signature(s);
        if (!s->embeds || lacks_signature(s))
            continue;
        if (s->signature.digest.len == 0) /* the first release recorded it only in the manifest */
            s->signature.digest = s->file->digest;
        s->signature.next = s->file->signatures;
        s->file->signatures = &s->signature;
    }
    return CS_OK;
}

/* --- the request ------------------------------------------------------------------------------ */

static enum cs_rc read_manifest(const struct loader *l, ProtobufCMessage **out, struct cs_err *err)
{
    char name[BLOB_NAME] = "manifests/";
    if (l->r->manifest_sha256.len != CS_SHA256_SIZE)
        return CS_OK;
    cs_hex_encode(l->r->manifest_sha256.data, CS_SHA256_SIZE, name + strlen(name));
    return read_blob(l, name, &cs__evidence__manifest__descriptor, out, err);
}

static enum cs_rc load(struct loader *l, const Cs__Common__Artifact *artifact,
                       struct recorded_files *out, struct cs_err *err)
{
    const bool completed = l->r->state == CS__EVENTS__STATE__STATE_COMPLETED;
    const Cs__Common__Artifact *result = completed ? l->r->signed_artifact : NULL;
    ProtobufCMessage *m = NULL;
    CS_TRY(read_manifest(l, &m, err));
    if (m != NULL && ((const Cs__Evidence__Manifest *)m)->n_items > 0) {
        CS_TRY(add_manifest(l, (const Cs__Evidence__Manifest *)m, out, err));
    } else {
        const struct recorded_file only = {.role = FILE_EMBEDDED,
                                           .completed = completed,
                                           .may_be_signed = true,
                                           .sha256 = cs_field_bytes(&artifact->sha256)};
        *out = (struct recorded_files){.of = cs_arena_memdup(l->a, &only, sizeof(only)), .n = 1};
    }
    if (out->of == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    out->of[0].path = artifact->file_name;
    /* A request that only verifies returns the submitted file. */
    if (result == NULL ||
        cs_bytes_eq(cs_field_bytes(&result->sha256), cs_field_bytes(&artifact->sha256)))
        return CS_OK;
    out->of[0].signed_sha256 = cs_field_bytes(&result->sha256);
    return add_signatures(l, err);
}

enum cs_rc recorded_files_load(struct gateway *g, const struct found_request *f, struct cs_arena *a,
                               struct recorded_files *out, struct cs_err *err)
{
    struct loader l = {.g = g, .r = f->r, .a = a};
    *out = (struct recorded_files){.n = 0};
    const enum cs_rc rc =
        f->request->artifact == NULL ? CS_OK : load(&l, f->request->artifact, out, err);
    cs_map_clear(&l.by_id, NULL);
    return rc;
}
