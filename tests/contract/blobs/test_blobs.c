/* Tests the contract of port/blobs.h against the file system store, and against the S3 store on a
 * MinIO server.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/fsblob/fsblob.h"
#include "adapter/s3blob/s3blob.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "harness/minio.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>

#define OURS "0123456789abcdef"
#define UPLOAD "11111111-1111-8111-8111-111111111111"

/* With an age of EVERYTHING_MS, a sweep considers every blob old. */
enum { LARGE = 1 << 20, PART = 5 << 20, WRITERS = 4, HOUR_MS = 3600000, EVERYTHING_MS = -60000 };

struct store {
    char dir[200];
    struct cs_blobs *b;
    struct cs_blobs *other; /* the same store, as a second process has opened it */
};

static struct harness_minio minio;
static bool on_s3;

/* 'name' selects a store of its own: a directory, or a prefix in the bucket. */
static struct cs_blobs *open_store(const struct store *s, const char *name)
{
    struct cs_blobs *b = NULL;
    struct cs_err err = {0};
    char path[256];
    char spool[256];
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/%s", s->dir, name), &err);
    assert_ok(cs_strf(spool, sizeof(spool), &err, "%s/spool", s->dir), &err);
    const struct cs_s3blob_options options = {.s3 = {.url = minio.url,
                                                     .bucket = HARNESS_MINIO_BUCKET,
                                                     .prefix = path + 1,
                                                     .credentials_file = minio.credentials_file,
                                                     .multipart_above_bytes = PART,
                                                     .part_bytes = PART},
                                              .installation = OURS,
                                              .spool = spool,
                                              .reserves = true};
    assert_ok(on_s3 ? cs_s3blob_open(&options, &b, &err) : cs_blobs_open(path, &b, &err), &err);
    return b;
}

static int begin(void **state)
{
    static struct store s;
    struct cs_err err = {0};
    harness_tmpdir(s.dir, sizeof(s.dir));
    s.b = open_store(&s, "blobs");
    s.other = open_store(&s, "blobs");
    assert_ok(cs_blobs_mark(s.b, OURS, &err), &err);
    *state = &s;
    return 0;
}

static int end(void **state)
{
    struct store *s = *state;
    cs_blobs_close(s->b);
    cs_blobs_close(s->other);
    harness_tmpdir_remove(s->dir);
    return 0;
}

static void put_text(struct store *s, const char *name, const char *text)
{
    struct cs_err err = {0};
    assert_ok(cs_blob_put(s->b, name, cs_bytes_str(text), NULL, &err), &err);
}

static void assert_blob(struct store *s, const char *name, const char *want)
{
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(LARGE);
    assert_ok(cs_blob_get(s->other, name, &got, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&got), cs_bytes_str(want)));
}

static void keeps_first_blob_under_a_name(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    bool existed = true;
    assert_ok(cs_blob_put(s->b, "org/request/aa", cs_bytes_str("one"), &existed, &err), &err);
    assert_false(existed);
    assert_ok(cs_blob_put(s->b, "org/request/aa", cs_bytes_str("two"), &existed, &err), &err);
    assert_true(existed);
    assert_blob(s, "org/request/aa", "one");
    assert_ok(cs_blob_put(s->b, "empty", cs_bytes_str(""), &existed, &err), &err);
    assert_blob(s, "empty", "");
}

static void reports_missing_blob(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    uint64_t size = 0;
    int fd = -1;
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_rc(CS_NOT_FOUND, cs_blob_open(s->b, "nothing", &fd, &size, &err));
    assert_string_equal(err.code, "blob.missing");
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "nothing", &got, &err));
    assert_rc(CS_NOT_FOUND, cs_blob_get_start(s->b, "nothing", &got, &err));
    assert_rc(CS_NOT_FOUND, cs_blob_stat(s->b, "nothing", NULL, &err));
    assert_rc(CS_NOT_FOUND, cs_blob_share(s->b, "nothing", "copy", &err));
    assert_string_equal(err.code, "blob.missing");
    assert_ok(cs_blob_remove(s->b, "nothing", &err), &err);
    assert_ok(cs_blob_put(s->b, "something", cs_bytes_str("x"), NULL, &err), &err);
    assert_ok(cs_blob_remove(s->b, "something", &err), &err);
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "something", &got, &err));
}

static void reads_oversized_blob_only_by_descriptor(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    uint64_t size = 0;
    int fd = -1;
    char piece[3] = "";
    CS_AUTO_BUF small = CS_BUF_INIT(3);
    assert_ok(cs_blob_put(s->b, "a", cs_bytes_str("12345"), NULL, &err), &err);
    assert_rc(CS_LIMIT, cs_blob_get(s->b, "a", &small, &err));
    assert_ok(cs_blob_open(s->b, "a", &fd, &size, &err), &err);
    assert_int_equal(size, 5);
    assert_int_equal(pread(fd, piece, 2, 3), 2);
    assert_string_equal(piece, "45");
    close(fd);
}

static void rejects_names_outside_the_store(void **state)
{
    static const char *const names[] = {
        "",  "/",   "/etc/passwd", "..",   "../outside", "a/../../outside", "a/..", ".", "a b",
        "A", "a\n", "a\\b",        "a%2e", "~"};
    struct store *s = *state;
    char secret[256];
    struct cs_err err = {0};
    assert_ok(cs_strf(secret, sizeof(secret), &err, "%s/outside", s->dir), &err);
    assert_ok(cs_file_write_atomic(secret, "secret", 6, 0600, &err), &err);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        uint64_t size = 0;
        int fd = -1;
        CS_AUTO_BUF got = CS_BUF_INIT(4096);
        assert_rc(CS_INVALID, cs_blob_get(s->b, names[i], &got, &err));
        assert_rc(CS_INVALID, cs_blob_open(s->b, names[i], &fd, &size, &err));
        assert_rc(CS_INVALID, cs_blob_put(s->b, names[i], cs_bytes_str("x"), NULL, &err));
        assert_rc(CS_INVALID, cs_blob_stat(s->b, names[i], NULL, &err));
        assert_rc(CS_INVALID, cs_blob_remove(s->b, names[i], &err));
    }
    assert_int_equal(access(secret, F_OK), 0);
}

/* A canceled job may leave an artifact that is partly signed. It can be recreated, so it is
 * swept. */
static void sweeps_intermediate_artifacts(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_ok(cs_blob_put(s->b, "levels/job-0", cs_bytes_str("half signed"), NULL, &err), &err);
    assert_ok(cs_blob_put(s->b, "signatures/job-0", cs_bytes_str("kept"), NULL, &err), &err);
    assert_int_equal(cs_blobs_sweep(s->b, 3600 * 1000), 0);
    assert_int_equal(cs_blobs_sweep(s->b, EVERYTHING_MS), 1);
    assert_rc(CS_NOT_FOUND, cs_blob_get(s->b, "levels/job-0", &got, &err));
    assert_blob(s, "signatures/job-0", "kept");
}

/* --- many writers, one name ---------------------------------------------------------------------
 */

struct race {
    struct store *s;
    uint8_t *bytes[WRITERS];
    atomic_int first;
    atomic_int failed;
};

static struct race race;

static void *write_one(void *arg)
{
    const size_t i = (size_t)(uintptr_t)arg;
    bool existed = false;
    if (cs_blob_put(race.s->b, "race", cs_bytes(race.bytes[i], LARGE), &existed, NULL) != CS_OK)
        atomic_fetch_add(&race.failed, 1);
    else if (!existed)
        atomic_fetch_add(&race.first, 1);
    return NULL;
}

static void one_concurrent_writer_wins(void **state)
{
    static uint8_t bytes[WRITERS][LARGE];
    pthread_t t[WRITERS];
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(2 * LARGE);
    race = (struct race){.s = *state};
    for (size_t i = 0; i < WRITERS; i++) {
        memset(bytes[i], (int)('a' + i), LARGE);
        race.bytes[i] = bytes[i];
    }
    for (size_t i = 0; i < WRITERS; i++)
        assert_int_equal(pthread_create(&t[i], NULL, write_one, (void *)(uintptr_t)i), 0);
    for (size_t i = 0; i < WRITERS; i++)
        pthread_join(t[i], NULL);
    assert_int_equal(atomic_load(&race.failed), 0);
    assert_int_equal(atomic_load(&race.first), 1);
    assert_ok(cs_blob_get(race.s->b, "race", &got, &err), &err);
    assert_int_equal(got.len, LARGE);
    for (size_t i = 0; i < got.len; i++)
        assert_int_equal(got.ptr[i], got.ptr[0]);
}

static void reserves_space_or_leaves_no_draft(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    struct cs_blob_draft d = {.fd = -1};
    struct stat st;
    assert_int_equal(cs_blob_reserve(s->b, "rooms/none", (uint64_t)1 << 60, &d, &err), CS_RETRY);
    assert_int_equal(d.fd, -1);
    assert_int_equal(cs_blobs_sweep(s->b, EVERYTHING_MS), 0);
    assert_ok(cs_blob_reserve(s->b, "rooms/one", 4096, &d, &err), &err);
    assert_int_equal(fstat(d.fd, &st), 0);
    assert_true(st.st_blocks * 512 >= 4096);
    assert_ok(cs_blob_put_reserved(s->b, &d, "rooms/one", cs_bytes_str("small"), &err), &err);
    assert_blob(s, "rooms/one", "small");
    cs_blob_abort(&d); /* the draft is already committed */
    assert_blob(s, "rooms/one", "small");
}

/* --- reading ---------------------------------------------------------------------------------- */

static void reads_size_and_start(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    struct cs_blob_info info;
    CS_AUTO_BUF start = CS_BUF_INIT(3);
    CS_AUTO_BUF all = CS_BUF_INIT(100);
    CS_AUTO_BUF none = CS_BUF_INIT(100);
    put_text(s, "a", "12345");
    put_text(s, "empty", "");
    assert_ok(cs_blob_stat(s->other, "a", &info, &err), &err);
    assert_int_equal(info.size, 5);
    assert_true(llabs(info.modified_ms - cs_now_ms()) < HOUR_MS);
    assert_ok(cs_blob_get_start(s->other, "a", &start, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&start), cs_bytes_str("123")));
    assert_ok(cs_blob_get_start(s->other, "a", &all, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&all), cs_bytes_str("12345")));
    assert_ok(cs_blob_get_start(s->other, "empty", &none, &err), &err);
    assert_int_equal(none.len, 0);
}

static uint8_t large[2 * PART + 12345];

/* Commits 'large' under its digest, as artifacts are stored, and returns the name. */
static const char *commit_large(struct store *s)
{
    static char name[100] = "org/request/";
    struct cs_err err = {0};
    struct cs_blob_draft d;
    cs_random(large, sizeof(large));
    cs_sha256_hex(large, sizeof(large), name + strlen("org/request/"));
    assert_ok(cs_blob_begin(s->b, &d, &err), &err);
    assert_ok(cs_blob_add(&d, cs_bytes(large, sizeof(large)), sizeof(large), &err), &err);
    assert_rc(CS_NOT_FOUND, cs_blob_stat(s->other, name, NULL, &err));
    assert_ok(cs_blob_commit(s->b, &d, name, NULL, &err), &err);
    assert_int_equal(d.fd, -1);
    return name;
}

static void assert_range(struct store *s, const char *name, size_t offset, size_t length)
{
    static uint8_t piece[100000];
    struct cs_err err = {0};
    struct cs_blob_stream *stream = NULL;
    size_t done = 0;
    size_t got = 0;
    assert_ok(cs_blob_stream_open(s->other, name, offset, length, &stream, &err), &err);
    do {
        assert_ok(cs_blob_stream_read(stream, piece, sizeof(piece), &got, &err), &err);
        assert_true(done + got <= length && memcmp(piece, large + offset + done, got) == 0);
        done += got;
    } while (got > 0);
    assert_int_equal(done, length);
    cs_blob_stream_close(stream);
}

static void streams_ranges(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    struct cs_blob_stream *abandoned = NULL;
    char byte = 0;
    size_t got = 0;
    const char *name = commit_large(s);
    assert_range(s, name, 0, sizeof(large));
    assert_range(s, name, PART - 1, 3);
    assert_range(s, name, sizeof(large) - 1, 1);
    assert_range(s, name, 0, 0);
    assert_ok(cs_blob_stream_open(s->b, name, 0, sizeof(large), &abandoned, &err), &err);
    assert_ok(cs_blob_stream_read(abandoned, &byte, 1, &got, &err), &err);
    cs_blob_stream_close(abandoned);
}

/* The second and fourth calls may reuse a download. */
static void opens_read_only_descriptors_until_removal(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    const char *name = commit_large(s);
    uint64_t size = 0;
    int fd = -1;
    for (int i = 0; i < 3; i++) {
        uint8_t first = 0;
        assert_ok(cs_blob_open(s->other, name, &fd, &size, &err), &err);
        assert_int_equal(size, sizeof(large));
        assert_int_equal(write(fd, "x", 1), -1);
        assert_int_equal(lseek(fd, 0, SEEK_CUR), 0);
        assert_int_equal(read(fd, &first, 1), 1);
        void *map = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
        assert_true(map != MAP_FAILED && memcmp(map, large, size) == 0);
        munmap(map, size);
        close(fd);
    }
    assert_ok(cs_blob_remove(s->b, name, &err), &err);
    assert_rc(CS_NOT_FOUND, cs_blob_open(s->other, name, &fd, &size, &err));
}

/* The signer must see the damage, so that it fails the request instead of waiting forever. */
static void opens_blob_that_does_not_match_its_name(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    char name[100] = "org/";
    uint64_t size = 0;
    CS_AUTO_FD fd = -1;
    cs_sha256_hex("original", 8, name + strlen(name));
    put_text(s, name, "swapped");
    assert_ok(cs_blob_open(s->b, name, &fd, &size, &err), &err);
    assert_int_equal(size, 7);
}

static void shares_blob_without_replacing_another(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    put_text(s, "org/first/aa", "one");
    put_text(s, "org/third/aa", "three");
    assert_ok(cs_blob_share(s->b, "org/first/aa", "org/second/aa", &err), &err);
    assert_ok(cs_blob_share(s->b, "org/first/aa", "org/third/aa", &err), &err);
    assert_ok(cs_blob_remove(s->b, "org/first/aa", &err), &err);
    assert_blob(s, "org/second/aa", "one");
    assert_blob(s, "org/third/aa", "three");
}

static enum cs_rc add_size(void *total, const char *name, const struct cs_blob_info *info,
                           struct cs_err *err)
{
    if (strcmp(name, "stop/here") == 0)
        return cs_err_code(err, CS_DENIED, "test.stop", "stopped");
    if (!cs_str_starts(name, "drafts/write-test-"))
        *(uint64_t *)total += info->size;
    return CS_OK;
}

static uint64_t listed_bytes(struct store *s, const char *prefix)
{
    struct cs_err err = {0};
    uint64_t total = 0;
    assert_ok(cs_blobs_list(s->other, prefix, add_size, &total, &err), &err);
    return total;
}

static void lists_by_prefix(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    uint64_t total = 0;
    put_text(s, "a/b/c", "1");
    put_text(s, "a/bb", "22");
    put_text(s, "a/x", "4444");
    put_text(s, "ab", "88888888");
    assert_int_equal(listed_bytes(s, ""), 15);
    assert_int_equal(listed_bytes(s, "a/"), 7);
    assert_int_equal(listed_bytes(s, "a/b"), 3);
    assert_int_equal(listed_bytes(s, "a/b/"), 1);
    assert_int_equal(listed_bytes(s, "none/"), 0);
    assert_rc(CS_INVALID, cs_blobs_list(s->b, "../", add_size, &total, &err));
    put_text(s, "stop/here", "");
    assert_rc(CS_DENIED, cs_blobs_list(s->b, "", add_size, &total, &err));
    assert_string_equal(err.code, "test.stop");
}

/* --- uploads in pieces ------------------------------------------------------------------------ */

static uint64_t upload_size(struct cs_blobs *b)
{
    struct cs_err err = {0};
    struct cs_blob_upload u;
    uint64_t size = 0;
    assert_ok(cs_blob_upload_open(b, UPLOAD, &u, &size, &err), &err);
    cs_blob_upload_close(b, &u);
    return size;
}

static struct cs_blob_upload receive_piece(struct cs_blobs *b, uint64_t offset, const char *text)
{
    struct cs_err err = {0};
    struct cs_blob_upload u;
    uint64_t size = 0;
    assert_ok(cs_blob_upload_open(b, UPLOAD, &u, &size, &err), &err);
    assert_ok(cs_blob_upload_seek(b, &u, offset, &err), &err);
    assert_ok(cs_blob_add(&u.draft, cs_bytes_str(text), offset + strlen(text), &err), &err);
    return u;
}

static void save_piece(struct cs_blobs *b, uint64_t offset, const char *text)
{
    struct cs_err err = {0};
    struct cs_blob_upload u = receive_piece(b, offset, text);
    assert_ok(cs_blob_upload_save(b, &u, &err), &err);
    cs_blob_upload_close(b, &u);
}

static void joins_pieces_from_two_processes(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    assert_int_equal(upload_size(s->b), 0);
    save_piece(s->b, 0, "0123xx");
    struct cs_blob_upload u = receive_piece(s->other, 6, "yyyy");
    cs_blob_upload_close(s->other, &u); /* the connection broke */
    assert_int_equal(upload_size(s->b), 10);
    save_piece(s->b, 4, "45z"); /* the client goes back into the first piece */
    assert_int_equal(upload_size(s->other), 7);
    u = receive_piece(s->other, 6, "6789");
    assert_ok(cs_blob_upload_join(s->other, &u, &err), &err);
    assert_ok(cs_blob_upload_commit(s->other, &u, "org/request/aa", &err), &err);
    cs_blob_upload_close(s->other, &u);
    assert_blob(s, "org/request/aa", "0123456789");
    assert_int_equal(listed_bytes(s, "drafts/"), 0);
}

static void discards_and_sweeps_pieces(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    uint64_t size = 0;
    save_piece(s->b, 0, "01");
    struct cs_blob_upload u = receive_piece(s->b, 2, "23");
    cs_blob_upload_discard(s->b, &u);
    cs_blob_upload_close(s->b, &u);
    assert_int_equal(upload_size(s->other), 0);
    save_piece(s->b, 0, "01");
    assert_int_equal(cs_blobs_sweep(s->other, HOUR_MS), 0);
    assert_int_equal(cs_blobs_sweep(s->other, EVERYTHING_MS), 1);
    assert_int_equal(upload_size(s->other), 0);
    assert_rc(CS_INVALID, cs_blob_upload_open(s->b, "../x", &u, &size, &err));
}

/* A store may refuse the second writer when it opens the upload, or when it saves its piece. */
static void refuses_second_writer_of_a_piece(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    struct cs_blob_upload first = receive_piece(s->b, 0, "first");
    struct cs_blob_upload second;
    uint64_t size = 0;
    enum cs_rc rc = cs_blob_upload_open(s->other, UPLOAD, &second, &size, &err);
    cs_blob_upload_close(s->b, &first);
    if (rc == CS_OK) {
        assert_ok(cs_blob_upload_seek(s->other, &second, 0, &err), &err);
        assert_ok(cs_blob_add(&second.draft, cs_bytes_str("second"), 6, &err), &err);
        rc = cs_blob_upload_save(s->other, &second, &err);
    }
    cs_blob_upload_close(s->other, &second);
    assert_rc(CS_CONFLICT, rc);
    assert_string_equal(err.code, "upload.busy");
    assert_int_equal(upload_size(s->b), 5);
}

/* --- identity and sweeps ---------------------------------------------------------------------- */

static void checks_the_installation(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    CS_AUTO(cs_blobs) fresh = open_store(s, "fresh");
    assert_rc(CS_RETRY, cs_blobs_check(fresh, OURS, &err));
    assert_string_equal(err.code, "blob.not_mounted");
    assert_ok(cs_blobs_mark(fresh, "fedcba9876543210", &err), &err);
    assert_rc(CS_RETRY, cs_blobs_check(fresh, OURS, &err));
    assert_string_equal(err.code, "blob.other_installation");
    assert_ok(cs_blobs_mark(fresh, OURS, &err), &err);
    assert_ok(cs_blobs_mark(fresh, OURS, &err), &err);
    assert_ok(cs_blobs_check(fresh, OURS, &err), &err);
}

static void recognizes_a_store_with_requests(void **state)
{
    struct store *s = *state;
    assert_true(cs_blobs_empty(s->b));
    put_text(s, "signatures/job-0", "x");
    assert_false(cs_blobs_empty(s->b));
    assert_false(cs_blobs_have_requests(s->b));
    put_text(s, UPLOAD "/request/aa", "x");
    assert_true(cs_blobs_have_requests(s->b));
}

static enum cs_folder_fate classify_by_name(void *calls, const char *folder)
{
    ++*(int *)calls;
    if (strcmp(folder, "org/owned") == 0)
        return CS_FOLDER_OWNED;
    return strcmp(folder, "org/later") == 0 ? CS_FOLDER_LATER : CS_FOLDER_FORSAKEN;
}

static void sweeps_only_forsaken_folders(void **state)
{
    static const char *const folders[] = {"org/gone", "org/gone-not", "org/owned", "org/later"};
    struct store *s = *state;
    struct cs_err err = {0};
    char name[64];
    int calls = 0;
    for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++) {
        assert_ok(cs_folder_mark(s->b, folders[i], &err), &err);
        assert_ok(cs_folder_mark(s->other, folders[i], &err), &err);
        assert_ok(cs_strf(name, sizeof(name), &err, "%s/aa", folders[i]), &err);
        put_text(s, name, "x");
    }
    cs_folder_unmark(s->b, "org/gone-not");
    assert_int_equal(cs_folders_sweep(s->other, HOUR_MS, classify_by_name, &calls), 0);
    assert_int_equal(calls, 0);
    assert_int_equal(cs_folders_sweep(s->other, EVERYTHING_MS, classify_by_name, &calls), 1);
    assert_int_equal(calls, 3);
    assert_rc(CS_NOT_FOUND, cs_blob_stat(s->b, "org/gone/aa", NULL, &err));
    assert_int_equal(listed_bytes(s, "org/"), 3);
    assert_int_equal(cs_folders_sweep(s->other, EVERYTHING_MS, classify_by_name, &calls), 0);
    assert_int_equal(calls, 4); /* only org/later is still marked */
    assert_ok(cs_folder_mark(s->b, "org/gone", &err), &err);
    assert_ok(cs_folder_mark(s->b, "org/gone", &err), &err);
}

static void keeps_pfx_uploads_until_deleted_or_old(void **state)
{
    struct store *s = *state;
    struct cs_err err = {0};
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    assert_ok(cs_pfx_upload_put(s->b, "one", cs_bytes_str("1"), &err), &err);
    assert_ok(cs_pfx_upload_put(s->b, "two", cs_bytes_str("2"), &err), &err);
    save_piece(s->b, 0, "01");
    cs_pfx_upload_delete(s->other, "one");
    assert_rc(CS_NOT_FOUND, cs_pfx_upload_get(s->b, "one", &got, &err));
    cs_pfx_uploads_sweep(s->other, cs_now_ms() - HOUR_MS);
    assert_ok(cs_pfx_upload_get(s->other, "two", &got, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&got), cs_bytes_str("2")));
    cs_pfx_uploads_sweep(s->other, cs_now_ms() + HOUR_MS);
    assert_rc(CS_NOT_FOUND, cs_pfx_upload_get(s->b, "two", &got, &err));
    assert_int_equal(upload_size(s->b), 2);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(keeps_first_blob_under_a_name),
        TEST(reports_missing_blob),
        TEST(reads_oversized_blob_only_by_descriptor),
        TEST(rejects_names_outside_the_store),
        TEST(sweeps_intermediate_artifacts),
        TEST(one_concurrent_writer_wins),
        TEST(reserves_space_or_leaves_no_draft),
        TEST(reads_size_and_start),
        TEST(streams_ranges),
        TEST(opens_read_only_descriptors_until_removal),
        TEST(opens_blob_that_does_not_match_its_name),
        TEST(shares_blob_without_replacing_another),
        TEST(lists_by_prefix),
        TEST(joins_pieces_from_two_processes),
        TEST(discards_and_sweeps_pieces),
        TEST(refuses_second_writer_of_a_piece),
        TEST(checks_the_installation),
        TEST(recognizes_a_store_with_requests),
        TEST(sweeps_only_forsaken_folders),
        TEST(keeps_pfx_uploads_until_deleted_or_old),
    };
    int failed = cmocka_run_group_tests_name("file system", tests, NULL, NULL);
    harness_minio_start(&minio, false);
    on_s3 = true;
    failed += cmocka_run_group_tests_name("S3", tests, NULL, NULL);
    harness_minio_stop(&minio);
    return failed;
}
