/* Fuzzes signing plans. The first line is a configuration, and the other lines are the file names
 * in an archive. Each file must be planned once, or the rejection must give a reason. Run it with
 * tests/fuzz/run. SPDX-License-Identifier: Apache-2.0 */
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "format/format.h"
#include "fuzz/fuzz.h"
#include "plan/plan.h"

#include "proto/evidence.pb-c.h"

#include <assert.h>

enum { MOST = 200 };

static struct cs_entry entries[MOST];
static size_t n_entries;

static enum cs_rc list(const struct cs_file_slice *in, struct cs_unpack *left,
                       struct cs_spool *room, struct cs_arena *a, struct cs_entries *out,
                       struct cs_err *err)
{
    (void)room;
    (void)in;
    (void)a;
    if (left->entries < n_entries)
        return cs_err_code(err, CS_LIMIT, "unpack.entries", "too many files");
    left->entries -= n_entries;
    *out = (struct cs_entries){.at = entries, .n = n_entries};
    return CS_OK;
}

/* Every file holds its own name. */
static enum cs_rc read_it(const struct cs_file_slice *in, const struct cs_entry *e,
                          enum cs_rc (*take)(void *ctx, const uint8_t *p, size_t n,
                                             struct cs_err *err),
                          void *ctx, struct cs_err *err)
{
    (void)in;
    return take(ctx, e->name.ptr, e->name.len, err);
}

static const struct cs_format *formats(const char *name)
{
    static const struct cs_container container = {.list = list, .read = read_it};
    static const struct cs_format archive = {.name = "zip-file", .container = &container};
    return strcmp(name, "zip-file") == 0 ? &archive : cs_format_find(name);
}

/* As containers give them: no slash at the ends. */
static void add_entry(char *path)
{
    const size_t n = strlen(path);
    const bool folder = n > 0 && path[n - 1] == '/';
    if (folder)
        path[n - 1] = '\0';
    entries[n_entries] = (struct cs_entry){.path = path,
                                           .name = cs_bytes_str(path),
                                           .folder = folder,
                                           .link = strstr(path, "link") != NULL,
                                           .size = strlen(path),
                                           .plain = true};
    n_entries += path[0] == '\0' || path[0] == '/' || !cs_utf8_valid(path, strlen(path)) ? 0 : 1;
}

static void check(struct cs_bytes manifest, struct cs_arena *a)
{
    struct ProtobufCMessage *p = NULL;
    size_t files = 1;
    assert(cs_message_unpack(&cs__evidence__manifest__descriptor, manifest, a, &p, NULL) == CS_OK);
    const Cs__Evidence__Manifest *m = (const Cs__Evidence__Manifest *)p;
    for (size_t i = 0; i < n_entries; i++)
        files += entries[i].folder ? 0 : 1;
    assert(m->n_items >= files);
    for (size_t i = 0; i < m->n_items; i++) {
        const Cs__Evidence__ManifestItem *it = m->items[i];
        assert((size_t)strtoul(it->item_id, NULL, 10) == i);
        assert(i == 0 || (size_t)strtoul(it->container, NULL, 10) < i);
        assert(it->output_of[0] == '\0' || (size_t)strtoul(it->output_of, NULL, 10) < i);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_bytes in = cs_bytes(data, size);
    char *xml = fuzz_line(&in);
    char *lines[MOST];
    size_t n = 0;
    Cs__Jobs__InspectionJob job = CS__JOBS__INSPECTION_JOB__INIT;
    Cs__Common__Artifact artifact = CS__COMMON__ARTIFACT__INIT;
    struct cs_err err = {0};
    struct cs_bytes out = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(64 << 20);
    for (n_entries = 0; in.len > 0 && n < MOST; n++) {
        lines[n] = fuzz_line(&in);
        add_entry(lines[n]);
    }
    artifact.file_name = cs_field_text("product.zip");
    job.artifact = &artifact;
    job.configuration_xml = cs_field_data(cs_bytes_str(xml));
    const struct cs_file_slice none = {.fd = -1};
    const struct cs_plan plan = {.artifact = &none,
                                 .job = &job,
                                 .room = CS_SPOOL(-1),
                                 .limits = CS_PLAN_LIMITS(1 << 20),
                                 .formats = formats};
    if (cs_plan_make(&plan, a, &out, &err) == CS_OK)
        check(out, a);
    else
        assert(err.code[0] != '\0' && err.msg[0] != '\0');
    while (n > 0)
        free(lines[--n]);
    free(xml);
    return 0;
}
