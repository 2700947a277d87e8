/* Tests rebuilding archives with signatures. Python's zipfile module reads the results.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "suite.h"
#include "unit/audit/inspected.h"
#include "unit/digest/made.h"

#include "base/file.h"
#include "child/rebuild.h"
#include "codec/field.h"
#include "crypto/hash.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { MAX_FILE = 1 << 20, MOST = 8 };

/* An archive, its manifest, and the signatures to insert. */
struct work {
    struct cs_arena *a;
    Cs__Evidence__Manifest *m;
    int artifact;
    int made; /* the file that holds the signatures */
    struct cs_spool signatures;
    struct rebuild_signature list[MOST];
    size_t n;
};

static int begin(void **state)
{
    static struct work w;
    CS_AUTO_BUF archive = CS_BUF_INIT(MAX_FILE);
    suite_zip(&suite_submitted, &archive);
    w = (struct work){.a = cs_arena_new(16 << 20), .artifact = made_file(cs_buf_view(&archive))};
    w.m = suite_inspect(w.a, w.artifact);
    w.made = made_file(cs_bytes(NULL, 0));
    w.signatures.fd = w.made;
    *state = &w;
    return 0;
}

static int end(void **state)
{
    struct work *w = *state;
    cs_close_fd(&w->artifact);
    cs_close_fd(&w->made);
    cs_arena_free(w->a);
    return 0;
}

static void sign(struct work *w, size_t item, const char *signature)
{
    const uint64_t from = w->signatures.end;
    struct cs_err err = {0};
    assert_ok(cs_spool_add(&w->signatures, signature, strlen(signature), &err), &err);
    w->list[w->n++] =
        (struct rebuild_signature){.item = item, .bytes = cs_spool_since(&w->signatures, from)};
}

static enum cs_rc rebuild(const struct work *w, int *out, struct cs_err *err)
{
    CS_AUTO_FD room = made_file(cs_bytes(NULL, 0));
    const struct rebuild_plan plan = {
        .manifest = w->m, .signatures = w->list, .n = w->n, .room = CS_SPOOL(room)};
    *out = made_file(cs_bytes(NULL, 0));
    return rebuild_run(&plan, CS_WHOLE(w->artifact), CS_SPOOL(*out), err);
}

/* Prints one line per file: whether it changed, and which signatures it contains. */
static void describe_changes(const struct work *w, int now, struct cs_buf *out)
{
    static const char script[] =
        "import io, sys, zipfile\n"
        "def tell(old, new, indent):\n"
        "    assert new.testzip() is None\n"
        "    for name in new.namelist():\n"
        "        is_new = name not in old.namelist()\n"
        "        was, now = None if is_new else old.read(name), new.read(name)\n"
        "        signed = [s for s in ('first', 'second', 'third') if s.encode() in now]\n"
        "        if name.endswith('.zip') and was != now:\n"
        "            print(indent + name + ':')\n"
        "            tell(*(zipfile.ZipFile(io.BytesIO(b)) for b in (was, now)), indent + '  ')\n"
        "        else:\n"
        "            print(indent + name, 'new' if is_new else 'as it was' if was == now else "
        "'signed', *signed)\n"
        "tell(zipfile.ZipFile(sys.argv[1]), zipfile.ZipFile(sys.argv[2]), '')\n";
    char paths[2][64];
    snprintf(paths[0], sizeof(paths[0]), "/proc/%d/fd/%d", getpid(), w->artifact);
    snprintf(paths[1], sizeof(paths[1]), "/proc/%d/fd/%d", getpid(), now);
    const char *const argv[] = {"python3", "-c", script, paths[0], paths[1], NULL};
    if (harness_run(argv, out) != 0)
        fail_msg("%s", cs_buf_cstr(out));
}

static void assert_rebuilt(const struct work *w, const char *want)
{
    CS_AUTO_BUF said = CS_BUF_INIT(MAX_FILE);
    struct cs_err err = {0};
    CS_AUTO_FD out = -1;
    assert_ok(rebuild(w, &out, &err), &err);
    describe_changes(w, out, &said);
    assert_string_equal(cs_buf_cstr(&said), want);
}

/* Two files with identical contents each get their signature. */
static void embeds_signatures_in_files(void **state)
{
    struct work *w = *state;
    sign(w, A, "first");
    sign(w, AGAIN, "first");
    sign(w, PLUGIN, "second");
    assert_rebuilt(w, "readme.txt as it was\n"
                      "bin/a.dll signed first\n"
                      "bin/b.dll as it was\n"
                      "bin/again.dll signed first\n"
                      "more.zip:\n"
                      "  plugin.dll signed second\n"
                      "  plugin.txt as it was\n");
}

/* Detached signatures follow all existing entries, in the archive that holds the signed file. */
static void adds_detached_signatures(void **state)
{
    struct work *w = *state;
    inspected_beside(w->a, w->m, README, "readme.txt.sig");
    inspected_beside(w->a, w->m, README, "readme.txt.asc");
    sign(w, BESIDE, "third");
    sign(w, BESIDE + 1, "first");
    sign(w, BESIDE + 2, "second");
    assert_rebuilt(w, "readme.txt as it was\n"
                      "bin/a.dll as it was\n"
                      "bin/b.dll as it was\n"
                      "bin/again.dll as it was\n"
                      "more.zip:\n"
                      "  plugin.dll as it was\n"
                      "  plugin.txt as it was\n"
                      "  plugin.dll.p7s new third\n"
                      "readme.txt.sig new first\n"
                      "readme.txt.asc new second\n");
}

static void hash_file(int fd, uint8_t out[32])
{
    const off_t size = lseek(fd, 0, SEEK_END);
    void *p = mmap(NULL, (size_t)size, PROT_READ, MAP_SHARED, fd, 0);
    assert_true(p != MAP_FAILED);
    cs_sha256(p, (size_t)size, out);
    munmap(p, (size_t)size);
}

/* A retry of a job produces the same file. Without signatures, the output equals the input. */
static void the_same_signatures_make_the_same_file(void **state)
{
    struct work *w = *state;
    struct cs_err err = {0};
    uint8_t hashes[3][32];
    int fds[2];
    assert_ok(rebuild(w, &fds[0], &err), &err);
    hash_file(w->artifact, hashes[0]);
    hash_file(fds[0], hashes[1]);
    close(fds[0]);
    assert_memory_equal(hashes[0], hashes[1], 32);
    sign(w, A, "first");
    sign(w, PLUGIN, "second");
    for (size_t i = 0; i < 2; i++) {
        assert_ok(rebuild(w, &fds[i], &err), &err);
        hash_file(fds[i], hashes[1 + i]);
        close(fds[i]);
    }
    assert_memory_equal(hashes[1], hashes[2], 32);
    assert_memory_not_equal(hashes[0], hashes[1], 32);
}

/* --- mismatches ------------------------------------------------------------------------------- */

static void assert_refused(struct work *w, const char *code, const char *named)
{
    struct cs_err err = {0};
    CS_AUTO_FD out = -1;
    assert_int_not_equal(rebuild(w, &out, &err), CS_OK);
    assert_string_equal(err.code, code);
    if (strstr(err.msg, named) == NULL)
        fail_msg("'%s' names no '%s'", err.msg, named);
}

/* Removes an item from the manifest. */
static void drop(struct work *w, size_t item)
{
    for (size_t i = item; i + 1 < w->m->n_items; i++)
        w->m->items[i] = w->m->items[i + 1];
    w->m->n_items--;
}

static void a_manifest_of_another_archive_is_refused(void **state)
{
    struct work *w = *state;
    Cs__Evidence__ManifestItem **items = w->m->items;
    Cs__Evidence__ManifestItem *const b = items[B];
    const ProtobufCBinaryData name = b->name;
    sign(w, A, "first");
    b->name = cs_field_data(cs_bytes_str("bin/B.dll"));
    assert_refused(w, "rebuild.entry", "bin/b.dll");
    b->name = name;
    items[B] = items[AGAIN];
    items[AGAIN] = b;
    assert_refused(w, "rebuild.entry", "bin/b.dll"); /* wrong order */
    items[AGAIN] = items[B];
    items[B] = b;
    inspected_file(w->a, w->m, ARCHIVE, "more.txt", "", "");
    assert_refused(w, "rebuild.entry", "more.txt"); /* a file that the archive lacks */
    w->m->n_items--;
    items[PLUGIN]->container = cs_field_text("99");
    assert_refused(w, "rebuild.entry", "plugin.dll");
    items[PLUGIN]->container = items[MORE]->item_id;
    drop(w, B);
    assert_refused(w, "rebuild.entry", "bin/b.dll");
}

static void rejects_signature_for_unsigned_item(void **state)
{
    static const struct {
        size_t item;
        const char *code;
        const char *named;
    } rows[] = {{README, "format.unknown", ""},
                {TEXT, "format.unknown", ""},
                {MORE, "rebuild.entry", "more.zip"},
                {ARCHIVE, "rebuild.entry", "suite.zip"},
                {BESIDE + 1, "rebuild.entry", "a signature"}};
    struct work *w = *state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        w->n = 0;
        sign(w, rows[i].item, "first");
        assert_refused(w, rows[i].code, rows[i].named);
    }
    w->n = 0;
    sign(w, MORE, "first");
    w->m->items[MORE]->signing = w->m->items[A]->signing;
    assert_refused(w, "format.unsigned", "more.zip");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(embeds_signatures_in_files),
        TEST(adds_detached_signatures),
        TEST(the_same_signatures_make_the_same_file),
        TEST(a_manifest_of_another_archive_is_refused),
        TEST(rejects_signature_for_unsigned_item),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
