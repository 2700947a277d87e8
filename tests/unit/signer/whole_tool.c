/* Signs an artifact level by level as the signer does, but with a key from a file. The
 * independent verifier checks each level.
 *
 * Usage: whole_tool ARTIFACT OUT CONFIGURATION KEY CERT [NAME=VALUE...]
 *
 * KEY is a PEM file and CERT is a DER file.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/file.h"
#include "child/rebuild.h"
#include "codec/field.h"
#include "codec/message.h"
#include "digest/digest.h"
#include "model/record_format.h"
#include "plan/plan.h"
#include "unit/format/signature_maker.h"

#include "base/str.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { MOST = 64, ROOM = 1 << 20, FIXED = 6 };

typedef Cs__Evidence__ManifestItem Item;

struct work {
    struct cs_arena *a;
    const Cs__Evidence__Manifest *m;
    struct signature_maker maker;
    int current; /* the artifact with the signatures made so far */
    struct cs_second_item items[MOST];
    size_t place[MOST]; /* each item's index in the manifest */
    size_t n;
    struct cs_second_signature made[MOST];
    size_t n_made;
};

static enum cs_rc plan(int argc, char **argv, struct work *w, struct cs_err *err)
{
    Cs__Jobs__InspectionJob job = CS__JOBS__INSPECTION_JOB__INIT;
    Cs__Common__Artifact artifact = CS__COMMON__ARTIFACT__INIT;
    Cs__Common__KeyValue given[MOST];
    Cs__Common__KeyValue *list[MOST];
    CS_AUTO_BUF xml = CS_BUF_INIT(ROOM);
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    struct cs_bytes packed;
    struct ProtobufCMessage *m = NULL;
    CS_TRY(cs_file_read(argv[3], &xml, err));
    for (int i = FIXED; i < argc && i < MOST; i++) {
        Cs__Common__KeyValue *p = list[job.n_parameters++] = &given[i];
        cs__common__key_value__init(p);
        p->value = strchr(argv[i], '=') + 1;
        p->value[-1] = '\0';
        p->key = argv[i];
    }
    artifact.file_name = cs_field_text(cs_path_name(argv[1]));
    job.artifact = &artifact;
    job.configuration_xml = cs_field_data(cs_buf_view(&xml));
    job.parameters = list;
    const struct cs_file_slice f = cs_file_slice_of(w->current);
    const struct cs_plan p = {.artifact = &f,
                              .job = &job,
                              .any_signer = true,
                              .room = CS_SPOOL(room),
                              .limits = CS_PLAN_LIMITS(cs_unpacked_most(f.size))};
    CS_TRY(cs_plan_make(&p, w->a, &packed, err));
    CS_TRY(cs_message_unpack(&cs__evidence__manifest__descriptor, packed, w->a, &m, err));
    w->m = (const Cs__Evidence__Manifest *)m;
    return CS_OK;
}

/* Selects the signed items and the containers around them. */
static enum cs_rc choose_items(struct work *w, struct cs_err *err)
{
    size_t to[4096] = {0};
    const size_t n = w->m->n_items;
    if (n > sizeof(to) / sizeof(to[0]))
        return cs_err_set(err, CS_LIMIT, "too many files");
    for (size_t i = n; i-- > 0;) {
        const Item *it = w->m->items[i];
        if (it->signing != NULL || cs_format_is_record(it->format) || to[i] != 0 || i == 0)
            to[i] = to[strtoul(it->container, NULL, 10)] = 1;
    }
    for (size_t i = 0; i < n; i++) {
        const Item *it = w->m->items[i];
        if (to[i] == 0)
            continue;
        if (w->n == MOST)
            return cs_err_set(err, CS_LIMIT, "too many items");
        w->items[w->n] =
            (struct cs_second_item){.in = i == 0 ? 0 : to[strtoul(it->container, NULL, 10)] - 1,
                                    .name = cs_field_bytes(&it->name),
                                    .format = it->format};
        w->place[w->n] = i;
        to[i] = ++w->n;
    }
    return CS_OK;
}

static enum cs_rc sign(struct work *w, size_t i, const struct cs_second_digest *d,
                       struct cs_spool *signatures, struct cs_err *err)
{
    struct cs_format_digest digest = {.len = d->image_len};
    CS_AUTO_BUF der = CS_BUF_INIT(ROOM);
    memcpy(digest.bytes, d->image, d->image_len);
    w->maker.format = w->items[i].format;
    w->maker.name = w->m->items[w->place[i]]->path;
    CS_TRY(signature_make(&w->maker, &digest, &der, err));
    w->made[w->n_made++] = (struct cs_second_signature){
        .item = i,
        .directive = "authenticode-sign",
        .algorithm = w->maker.hash,
        .digest = cs_bytes(cs_arena_memdup(w->a, d->image, d->image_len), d->image_len),
        .leaf = w->maker.leaf};
    return cs_spool_add(signatures, der.ptr, der.len, err);
}

/* Signs one level, rebuilds the artifact with those signatures, and verifies it. */
static enum cs_rc sign_level(struct work *w, unsigned level, const struct cs_file_slice *submitted,
                             struct cs_err *err)
{
    struct rebuild_signature list[MOST];
    struct cs_second_digest d[MOST];
    CS_AUTO_FD room = memfd_create("room", MFD_CLOEXEC);
    CS_AUTO_FD unpacked = memfd_create("unpacked", MFD_CLOEXEC);
    struct cs_spool signatures = {.fd = room};
    const int out = memfd_create("out", MFD_CLOEXEC);
    size_t n = 0;
    for (size_t i = 0; i < w->n; i++) {
        const Item *it = w->m->items[w->place[i]];
        const bool wanted = it->signing != NULL && it->level == level;
        w->items[i].algorithm = wanted ? w->maker.hash : NULL;
    }
    CS_TRY(cs_second_read(CS_WHOLE(w->current), w->items, w->n, CS_SPOOL(unpacked), d, err));
    for (size_t i = 0; i < w->n; i++) {
        const uint64_t from = signatures.end;
        if (w->items[i].algorithm == NULL)
            continue;
        CS_TRY(sign(w, i, &d[i], &signatures, err));
        list[n++] = (struct rebuild_signature){.item = w->place[i],
                                               .bytes = cs_spool_since(&signatures, from)};
    }
    const struct rebuild_plan p = {
        .manifest = w->m, .signatures = list, .n = n, .room = CS_SPOOL(unpacked)};
    CS_TRY(rebuild_run(&p, CS_WHOLE(w->current), CS_SPOOL(out), err));
    cs_close_fd(&w->current);
    w->current = out;
    const struct cs_second_claim claim = {
        .items = w->items, .n = w->n, .signatures = w->made, .n_signatures = w->n_made};
    return cs_second_verify(CS_WHOLE(out), submitted, &claim, CS_SPOOL(unpacked), NULL, err);
}

static void free_key(EVP_PKEY **key)
{
    EVP_PKEY_free(*key);
}

static enum cs_rc run(int argc, char **argv, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
    CS_AUTO_BUF leaf = CS_BUF_INIT(ROOM);
    CS_AUTO_FD in = argc < FIXED ? -1 : open(argv[1], O_RDONLY | O_CLOEXEC);
    struct work w = {.a = a, .current = dup(in), .maker = {.hash = "sha256"}};
    unsigned levels = 0;
    if (argc < FIXED || in < 0)
        return cs_err_code(err, CS_INVALID, "tool.usage", "read the head of whole_tool.c");
    CS_TRY(cs_file_read(argv[5], &leaf, err));
    w.maker.leaf = cs_buf_view(&leaf);
    CS_TRY(signature_maker_key(argv[4], &w.maker, err));
    __attribute__((cleanup(free_key), unused)) EVP_PKEY *key = w.maker.key;
    CS_TRY(plan(argc, argv, &w, err));
    CS_TRY(choose_items(&w, err));
    for (size_t i = 0; i < w.m->n_items; i++) {
        const Item *it = w.m->items[i];
        if (it->signing != NULL && it->level >= levels)
            levels = it->level + 1;
    }
    for (unsigned i = 0; i < levels; i++)
        CS_TRY(sign_level(&w, i, CS_WHOLE(in), err));
    CS_AUTO_FD out = open(argv[2], O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    return cs_spool_copy(CS_SPOOL(out), CS_WHOLE(w.current), err);
}

int main(int argc, char **argv)
{
    struct cs_err err = {0};
    if (run(argc, argv, &err) == CS_OK)
        return 0;
    fprintf(stderr, "%s: %s\n", err.code, err.msg);
    return 1;
}
