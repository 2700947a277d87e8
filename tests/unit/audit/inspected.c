/* Builds synthetic manifests of programs and archives.
 * SPDX-License-Identifier: Apache-2.0 */
#include "inspected.h"

#include "story.h"

#include "codec/field.h"
#include "crypto/hash.h"
#include "harness/harness.h"

#include <cmocka.h>
#include <string.h>

static ProtobufCBinaryData made_up(struct cs_arena *a, const char *what, struct cs_bytes content)
{
    const struct cs_bytes parts[] = {cs_bytes_str(what), content};
    uint8_t *out = cs_arena_alloc(a, CS_SHA256_SIZE);
    assert_non_null(out);
    cs_sha256_parts(parts, 2, out);
    return (ProtobufCBinaryData){.data = out, .len = CS_SHA256_SIZE};
}

static Cs__Evidence__ManifestItem *add(struct cs_arena *a, Cs__Evidence__Manifest *m,
                                       const char *name, const char *format)
{
    Cs__Evidence__ManifestItem *it = cs_arena_alloc(a, sizeof(*it));
    assert_true(it != NULL && m->n_items < INSPECTED_ITEMS);
    cs__evidence__manifest_item__init(it);
    it->item_id = cs_arena_printf(a, "%zu", m->n_items);
    it->path = cs_arena_strdup(a, name);
    it->name = cs_field_data(cs_bytes_str(it->path));
    it->format = cs_field_text(format);
    m->items[m->n_items++] = it;
    return it;
}

static Cs__Evidence__Manifest *manifest(struct cs_arena *a, const char *name, const char *format)
{
    Cs__Evidence__Manifest *m = cs_arena_alloc(a, sizeof(*m));
    assert_non_null(m);
    cs__evidence__manifest__init(m);
    m->items = cs_arena_alloc(a, INSPECTED_ITEMS * sizeof(*m->items));
    assert_non_null(m->items);
    add(a, m, name, format)->name.len = 0;
    return m;
}

static Cs__Evidence__SigningOptions *options(struct cs_arena *a, const char *directive)
{
    Cs__Evidence__SigningOptions *o = cs_arena_alloc(a, sizeof(*o));
    assert_non_null(o);
    cs__evidence__signing_options__init(o);
    o->directive = cs_field_text(directive);
    o->hash_algorithm = cs_field_text("sha256");
    o->certificate_id = cs_field_text(STORY_CERTIFICATE);
    return o;
}

static void sign(struct cs_arena *a, Cs__Evidence__ManifestItem *it, ProtobufCBinaryData image)
{
    Cs__Evidence__FormatDigest *d = cs_arena_alloc(a, sizeof(*d));
    it->digests = cs_arena_alloc(a, sizeof(*it->digests));
    assert_true(d != NULL && it->digests != NULL);
    cs__evidence__format_digest__init(d);
    d->algorithm = cs_field_text("sha256");
    d->digest = image;
    it->digests[it->n_digests++] = d;
    it->signing = options(a, "authenticode-sign");
}

Cs__Evidence__Manifest *inspected_program(struct cs_arena *a, ProtobufCBinaryData image)
{
    Cs__Evidence__Manifest *m = manifest(a, "hello.exe", "pe-file");
    sign(a, m->items[0], image);
    return m;
}

Cs__Evidence__Manifest *inspected_archive(struct cs_arena *a)
{
    Cs__Evidence__Manifest *m = manifest(a, "suite.zip", "zip-file");
    m->rules = 1;
    m->items[0]->content_sha256 = made_up(a, "content of ", cs_bytes_str("the archive"));
    return m;
}

Cs__Evidence__ManifestItem *inspected_file(struct cs_arena *a, Cs__Evidence__Manifest *m, size_t in,
                                           const char *name, const char *format,
                                           const char *content)
{
    Cs__Evidence__ManifestItem *it = add(a, m, name, format);
    it->container = m->items[in]->item_id;
    it->size = strlen(content);
    it->sha256 = made_up(a, "file of ", cs_bytes_str(content));
    it->content_sha256 = made_up(a, "content of ", cs_bytes_str(content));
    return it;
}

void inspected_sign(struct cs_arena *a, Cs__Evidence__ManifestItem *it)
{
    sign(a, it, made_up(a, "image of ", cs_field_bytes(&it->sha256)));
}

Cs__Evidence__ManifestItem *inspected_beside(struct cs_arena *a, Cs__Evidence__Manifest *m,
                                             size_t of, const char *name)
{
    const Cs__Evidence__ManifestItem *file = m->items[of];
    Cs__Evidence__ManifestItem *it = add(a, m, name, "");
    it->container = file->container;
    it->output_of = file->item_id;
    it->level = file->signing == NULL ? 0 : file->level + 1;
    it->signing = options(a, "create-cms-signature");
    return it;
}

Cs__Evidence__Manifest *inspected_suite(struct cs_arena *a, unsigned programs)
{
    Cs__Evidence__Manifest *m = inspected_archive(a);
    inspected_file(a, m, 0, "readme.txt", "", "a page");
    for (unsigned i = 0; i < programs; i++) {
        const char *name = cs_arena_printf(a, "bin/%u.dll", i);
        const char *content = cs_arena_printf(a, "program %u", i % (programs - 1));
        inspected_sign(a, inspected_file(a, m, 0, name, "pe-file", content));
    }
    const size_t inner = m->n_items;
    inspected_file(a, m, 0, "more.zip", "zip-file", "an archive");
    inspected_sign(a, inspected_file(a, m, inner, "plugin.dll", "pe-file", "a plugin"));
    inspected_beside(a, m, inner + 1, "plugin.dll.p7s");
    return m;
}

uint32_t inspected_signed(const Cs__Evidence__Manifest *m)
{
    uint32_t n = 0;
    for (size_t i = 0; i < m->n_items; i++)
        n += m->items[i]->signing != NULL ? 1 : 0;
    return n;
}
