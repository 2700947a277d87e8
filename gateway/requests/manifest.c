/* Reads manifests from the blob store; see manifest.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "manifest.h"

#include "base/hex.h"
#include "crypto/hash.h"

/* A manifest of 20,000 files with version data takes 20 MiB. The first HEAD bytes contain the
 * artifact's own entry, so status polling reads no more than that. */
enum { MAX_MANIFEST = 64 << 20, ARENA = 256 << 20, HEAD = 1 << 20 };

static const char *name_of(struct call *c, const ProtobufCBinaryData *sha256)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    if (sha256->len != CS_SHA256_SIZE)
        return NULL;
    cs_hex_encode(sha256->data, CS_SHA256_SIZE, hex);
    return cs_arena_printf(c->a, "manifests/%s", hex);
}

const Cs__Evidence__ManifestItem *manifest_file(struct call *c, const ProtobufCBinaryData *sha256)
{
    CS_AUTO_BUF head = CS_BUF_INIT(HEAD);
    const Cs__Evidence__ManifestItem *it = NULL;
    const char *name = name_of(c, sha256);
    if (name == NULL || cs_blob_get_start(c->g->blobs, name, &head, NULL) != CS_OK ||
        cs_summary_first(cs_buf_view(&head), c->a, &it, NULL) != CS_OK)
        return NULL;
    return it;
}

bool manifest_open(struct call *c, const ProtobufCBinaryData *sha256, const char *own,
                   struct manifest *out)
{
    struct manifest m = {.a = cs_arena_new(ARENA), .bytes = CS_BUF_INIT(MAX_MANIFEST)};
    const char *name = name_of(c, sha256);
    if (name != NULL && m.a != NULL && cs_blob_get(c->g->blobs, name, &m.bytes, NULL) == CS_OK &&
        cs_summary_read(cs_buf_view(&m.bytes), own, m.a, &m.survey, NULL) == CS_OK) {
        *out = m;
        return true;
    }
    manifest_done(&m);
    return false;
}

void manifest_done(struct manifest *m)
{
    cs_buf_done(&m->bytes);
    cs_arena_freep(&m->a);
}
