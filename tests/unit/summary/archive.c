/* Builds manifests of archives for tests; see archive.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "archive.h"

#include "codec/field.h"
#include "codec/message.h"

#include "proto/common.pb-c.h"

#include <assert.h>
#include <string.h>

enum { LISTED = 4 };

struct archive *archive_new(struct cs_arena *a, const char *name)
{
    struct archive *x = cs_arena_alloc(a, sizeof(*x));
    assert(x != NULL);
    x->a = a;
    cs__evidence__manifest__init(&x->m);
    x->m.rules = 1;
    x->m.items = cs_arena_alloc(a, ARCHIVE_MOST * sizeof(Cs__Evidence__ManifestItem *));
    assert(x->m.items != NULL);
    archive_add(x, name, 0)->format = cs_field_text("zip-file");
    x->m.items[0]->container = cs_field_text("");
    return x;
}

Cs__Evidence__ManifestItem *archive_add(struct archive *x, const char *path, unsigned content)
{
    Cs__Evidence__ManifestItem *it = cs_arena_alloc(x->a, sizeof(*it));
    uint8_t *digest = cs_arena_alloc(x->a, 32);
    assert(it != NULL && digest != NULL && x->m.n_items < ARCHIVE_MOST);
    cs__evidence__manifest_item__init(it);
    memcpy(digest, &content, sizeof(content));
    it->item_id = cs_arena_printf(x->a, "%zu", x->m.n_items);
    it->path = cs_arena_strdup(x->a, path);
    it->container = cs_field_text("0");
    it->size = 1000 + content;
    it->sha256 = (ProtobufCBinaryData){.data = digest, .len = 32};
    x->m.items[x->m.n_items++] = it;
    return it;
}

void archive_sign(struct archive *x, Cs__Evidence__ManifestItem *it)
{
    Cs__Evidence__SigningOptions *s = cs_arena_alloc(x->a, sizeof(*s));
    assert(s != NULL);
    cs__evidence__signing_options__init(s);
    s->directive = cs_field_text("authenticode-sign");
    s->hash_algorithm = cs_field_text("sha256");
    s->certificate_name = cs_field_text("Release 2026");
    it->signing = s;
}

void archive_signed_by(struct archive *x, Cs__Evidence__ManifestItem *it, const char *subject)
{
    Cs__Evidence__ExistingSigner *s = cs_arena_alloc(x->a, sizeof(*s));
    if (it->signers == NULL)
        it->signers = cs_arena_alloc(x->a, LISTED * sizeof(Cs__Evidence__ExistingSigner *));
    assert(s != NULL && it->signers != NULL && it->n_signers < LISTED);
    cs__evidence__existing_signer__init(s);
    s->subject = cs_arena_strdup(x->a, subject);
    s->issuer = cs_field_text("CN=Some CA");
    s->valid = 1;
    s->trust = CS__EVIDENCE__EXISTING_SIGNER__TRUST__TRUSTED;
    it->signers[it->n_signers++] = s;
}

void archive_version(struct archive *x, Cs__Evidence__ManifestItem *it, const char *key,
                     const char *value)
{
    Cs__Common__KeyValue *kv = cs_arena_alloc(x->a, sizeof(*kv));
    if (it->version == NULL)
        it->version = cs_arena_alloc(x->a, LISTED * sizeof(Cs__Common__KeyValue *));
    assert(kv != NULL && it->version != NULL && it->n_version < LISTED);
    cs__common__key_value__init(kv);
    kv->key = cs_field_text(key);
    kv->value = cs_arena_strdup(x->a, value);
    it->version[it->n_version++] = kv;
}

struct cs_bytes archive_pack(const struct archive *x)
{
    struct cs_bytes out = {0};
    const enum cs_rc rc = cs_message_pack(&x->m.base, x->a, &out, NULL);
    assert(rc == CS_OK);
    return out;
}

/* ---- a sample product ---- */

/* Adds a file of the vendor's own, whose content and version depend on 'release'. */
static Cs__Evidence__ManifestItem *add_own_file(struct archive *x, const char *path,
                                                unsigned release)
{
    Cs__Evidence__ManifestItem *it = archive_add(x, path, 100 + release);
    archive_version(x, it, "ProductVersion", cs_arena_printf(x->a, "4.%u", release));
    archive_version(x, it, "CompanyName", "Example Ltd");
    archive_version(x, it, "ProductName", "Example Suite");
    archive_sign(x, it);
    return it;
}

struct archive *archive_suite(struct cs_arena *a, unsigned release)
{
    struct archive *x = archive_new(a, cs_arena_printf(a, "suite-4.%u.zip", release));
    for (unsigned i = 0; i < 269; i++) /* every tenth file changes with each release */
        add_own_file(x, cs_arena_printf(a, "bin/Example.Part%u.dll", i), i % 10 == 0 ? release : 0);
    for (unsigned i = 0; i < 8; i++)
        add_own_file(x, cs_arena_printf(a, "tools/tool%u.exe", i), 0);
    if (release > 1)
        add_own_file(x, "bin/Example.Telemetry.dll", release);
    Cs__Evidence__ManifestItem *bought = add_own_file(x, "bin/zlib1.dll", 0);
    bought->version[1]->value = cs_field_text("Somebody Else Inc.");
    archive_signed_by(x, bought, "CN=Somebody Else Inc.,C=US");
    add_own_file(x, "bin/Example.exe", release);
    Cs__Evidence__ManifestItem *runtime = archive_add(x, "bin/vcruntime140.dll", 1);
    archive_signed_by(x, runtime, "CN=Microsoft Corporation,O=Microsoft Corporation,C=US");
    runtime->verified = 1;
    Cs__Evidence__ManifestItem *list = archive_add(x, "SHA256SUMS", 100 + release);
    Cs__Evidence__ManifestItem *added = archive_add(x, "SHA256SUMS.asc", 0);
    added->output_of = list->item_id;
    added->sha256 = (ProtobufCBinaryData){0};
    added->size = 0;
    archive_sign(x, added);
    for (unsigned i = 0; i < 12; i++)
        archive_add(x, cs_arena_printf(a, "doc/page%u.html", i), i < 2 ? release : 0);
    for (unsigned i = 0; i < 4; i++)
        archive_add(x, cs_arena_printf(a, "doc/picture%u.png", i), 0);
    archive_add(x, release > 1 ? "LICENSE" : "COPYING", 0);
    return x;
}
