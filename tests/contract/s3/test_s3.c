/* Tests the S3 client against MinIO. `contract_s3 URL BUCKET CREDENTIALS-FILE` runs the tests of
 * the protocol against another server instead, and leaves their objects in the bucket.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "harness/minio.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>

enum { PART = 5 * 1024 * 1024, LARGE = 2 * PART + 12345, WRITERS = 6 };

static struct harness_minio minio;
static struct cs_s3_settings settings;
static char prefix[64];
static struct cs_s3 *s3;
static uint8_t *large;
static struct cs_err err;

static struct cs_s3 *connect_with(struct cs_s3_settings s)
{
    struct cs_s3 *client = NULL;
    assert_ok(cs_s3_new(&s, &client, &err), &err);
    return client;
}

static struct cs_s3_body text(const char *s)
{
    return cs_s3_bytes(cs_bytes_str(s));
}

static void assert_object(const char *key, struct cs_bytes expected)
{
    CS_AUTO_BUF got = CS_BUF_INIT(LARGE);
    assert_ok(cs_s3_get_buf(s3, key, &got, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&got), expected));
}

static void assert_error(enum cs_rc rc, enum cs_rc expected, const char *code, const char *part)
{
    if (rc != expected || strcmp(err.code, code) != 0 || strstr(err.msg, part) == NULL)
        fail_msg("%s %s: %s", cs_rc_name(rc), err.code, err.msg);
}

static void stores_reads_and_deletes_objects(void **state)
{
    (void)state;
    const char *key = "basic/a b+c&d=e%f?#<\xC3\xA4>.txt";
    struct cs_s3_info info;
    assert_ok(cs_s3_put(s3, key, text("first"), false, &err), &err);
    assert_ok(cs_s3_put(s3, key, text("second"), false, &err), &err);
    assert_object(key, cs_bytes_str("second"));
    assert_ok(cs_s3_head(s3, key, &info, &err), &err);
    assert_int_equal(info.size, 6);
    assert_true(llabs(info.modified_ms - cs_now_ms()) < 600000);
    assert_ok(cs_s3_copy(s3, key, "basic/copy", &err), &err);
    assert_ok(cs_s3_delete(s3, key, &err), &err);
    assert_ok(cs_s3_delete(s3, key, &err), &err);
    assert_object("basic/copy", cs_bytes_str("second"));
    CS_AUTO_BUF got = CS_BUF_INIT(3);
    assert_error(cs_s3_get_buf(s3, key, &got, &err), CS_NOT_FOUND, "s3.missing", "basic/");
    assert_error(cs_s3_head(s3, key, NULL, &err), CS_NOT_FOUND, "s3.missing", "");
    assert_error(cs_s3_copy(s3, key, "basic/other", &err), CS_NOT_FOUND, "s3.missing", "");
    assert_rc(CS_LIMIT, cs_s3_get_buf(s3, "basic/copy", &got, &err));
    assert_ok(cs_s3_put(s3, "basic/empty", text(""), true, &err), &err);
    assert_object("basic/empty", cs_bytes_str(""));
}

static enum cs_rc collect(void *ctx, struct cs_bytes piece, struct cs_err *e)
{
    return cs_buf_add(ctx, piece.ptr, piece.len, e);
}

static void reads_ranges(void **state)
{
    (void)state;
    CS_AUTO_BUF got = CS_BUF_INIT(100);
    struct cs_s3_info info;
    struct cs_s3_download download = {
        .offset = 2, .length = 3, .sink = collect, .ctx = &got, .info = &info};
    assert_ok(cs_s3_put(s3, "range", text("0123456789"), true, &err), &err);
    assert_ok(cs_s3_get(s3, "range", &download, &err), &err);
    assert_int_equal(info.size, 10);
    download.offset = 8;
    assert_ok(cs_s3_get(s3, "range", &download, &err), &err);
    download.length = 0;
    assert_ok(cs_s3_get(s3, "range", &download, &err), &err);
    assert_string_equal(cs_buf_cstr(&got), "2348989");
    download.offset = 10;
    assert_error(cs_s3_get(s3, "range", &download, &err), CS_INVALID, "s3.range", "");
}

static void uploads_and_copies_a_large_file_in_parts(void **state)
{
    (void)state;
    CS_AUTO_FD source = memfd_create("source", MFD_CLOEXEC);
    CS_AUTO_FD target = memfd_create("target", MFD_CLOEXEC);
    uint8_t expected[CS_SHA256_SIZE];
    uint8_t digest[CS_SHA256_SIZE];
    struct cs_s3_info info;
    cs_sha256(large, LARGE, expected);
    assert_ok(cs_fd_write_all(source, large, LARGE, &err), &err);
    assert_ok(cs_s3_put(s3, "large", cs_s3_file(source, LARGE), true, &err), &err);
    assert_ok(cs_s3_copy(s3, "large", "large-copy", &err), &err);
    assert_ok(cs_s3_get_file(s3, "large-copy", target, &info, digest, &err), &err);
    assert_memory_equal(digest, expected, sizeof(digest));
    assert_int_equal(lseek(target, 0, SEEK_END), LARGE);
    assert_non_null(strstr(info.etag, "-3")); /* the number of parts */
    assert_error(cs_s3_put(s3, "large", cs_s3_file(source, PART), true, &err), CS_EXISTS,
                 "s3.exists", "");
    assert_error(cs_s3_put(s3, "short", cs_s3_file(source, LARGE + 1), true, &err), CS_INVALID,
                 "io.short", "");
    assert_rc(CS_NOT_FOUND, cs_s3_head(s3, "short", NULL, &err));
}

struct writer {
    pthread_t thread;
    const char *key;
    struct cs_bytes bytes;
    enum cs_rc rc;
};

static void *write_if_absent(void *ctx)
{
    struct writer *w = ctx;
    w->rc = cs_s3_put(s3, w->key, cs_s3_bytes(w->bytes), true, NULL);
    return NULL;
}

static void assert_one_writer_wins(const char *key, size_t size)
{
    struct writer writers[WRITERS];
    for (size_t i = 0; i < WRITERS; i++) {
        writers[i] = (struct writer){.key = key, .bytes = cs_bytes(large + i, size)};
        assert_int_equal(pthread_create(&writers[i].thread, NULL, write_if_absent, &writers[i]), 0);
    }
    for (size_t i = 0; i < WRITERS; i++)
        pthread_join(writers[i].thread, NULL);
    int winners = 0;
    for (size_t i = 0; i < WRITERS; i++) {
        if (writers[i].rc == CS_EXISTS)
            continue;
        assert_rc(CS_OK, writers[i].rc);
        assert_object(key, writers[i].bytes);
        winners++;
    }
    assert_int_equal(winners, 1);
}

static void lets_one_conditional_writer_win(void **state)
{
    (void)state;
    assert_one_writer_wins("race/small", 1000);
    assert_one_writer_wins("race/multipart", PART + 1000);
}

static enum cs_rc describe(void *ctx, const struct cs_s3_entry *entry, struct cs_err *e)
{
    assert_true(entry->is_folder || llabs(entry->info.modified_ms - cs_now_ms()) < 600000);
    return cs_buf_addf(ctx, e, "%s=%d ", entry->key, (int)entry->info.size);
}

static void assert_listing(struct cs_s3_listing listing, const char *expected)
{
    CS_AUTO_BUF got = CS_BUF_INIT(1000);
    listing.visit = describe;
    listing.ctx = &got;
    assert_ok(cs_s3_list(s3, &listing, &err), &err);
    assert_string_equal(cs_buf_cstr(&got), expected);
}

static void lists_objects_page_by_page(void **state)
{
    (void)state;
    const char *keys[] = {"list/a", "list/b &+c", "list/d/1", "list/d/2", "list/e/1", "listed"};
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        assert_ok(cs_s3_put(s3, keys[i], cs_s3_bytes(cs_bytes(large, i)), true, &err), &err);
    assert_listing((struct cs_s3_listing){.prefix = "list/", .page_size = 2},
                   "list/a=0 list/b &+c=1 list/d/1=2 list/d/2=3 list/e/1=4 ");
    assert_listing((struct cs_s3_listing){.prefix = "list/", .folders = true},
                   "list/a=0 list/b &+c=1 list/d/=0 list/e/=0 ");
    assert_listing((struct cs_s3_listing){.prefix = "list/", .start_after = "list/d/1", .limit = 1},
                   "list/d/2=3 ");
    assert_listing((struct cs_s3_listing){.prefix = "none/"}, "");
}

static void keeps_recent_uploads(void **state)
{
    (void)state;
    const struct cs_s3_request begin = {
        .method = "POST", .key = "unfinished", .query = "uploads=", .permission = "s3:PutObject"};
    int aborted = -1;
    assert_ok(cs_s3_send(s3, &begin, &err), &err);
    assert_ok(cs_s3_abort_uploads(s3, cs_now_ms() - 3600000, &aborted, &err), &err);
    assert_int_equal(aborted, 0);
}

static void distinguishes_a_missing_bucket_from_a_missing_object(void **state)
{
    (void)state;
    struct cs_s3_settings s = settings;
    s.bucket = "no-such-bucket";
    CS_AUTO(cs_s3) other = connect_with(s);
    CS_AUTO_BUF got = CS_BUF_INIT(10);
    assert_error(cs_s3_get_buf(other, "a", &got, &err), CS_RETRY, "s3.no_bucket", "blob.s3.bucket");
}

/* --- MinIO only ------------------------------------------------------------------------------- */

static const char *minio_file(const char *name)
{
    static char path[400];
    assert_ok(cs_strf(path, sizeof(path), &err, "%s/%s", minio.directory, name), &err);
    return path;
}

static void copy_file(const char *from, const char *to)
{
    CS_AUTO_BUF contents = CS_BUF_INIT(100000);
    assert_ok(cs_file_read(minio_file(from), &contents, &err), &err);
    assert_ok(cs_file_write_atomic(minio_file(to), contents.ptr, contents.len, 0600, &err), &err);
}

/* MinIO lists uploads only if the request has no prefix. */
static void aborts_old_uploads(void **state)
{
    (void)state;
    struct cs_s3_settings s = settings;
    s.prefix = NULL;
    CS_AUTO(cs_s3) whole_bucket = connect_with(s);
    int aborted = -1;
    assert_ok(cs_s3_abort_uploads(whole_bucket, cs_now_ms() + 3600000, &aborted, &err), &err);
    assert_int_equal(aborted, 1); /* from keeps_recent_uploads; failed uploads left none */
    assert_ok(cs_s3_abort_uploads(whole_bucket, cs_now_ms() + 3600000, &aborted, &err), &err);
    assert_int_equal(aborted, 0);
}

static void sends_the_digest_of_the_body(void **state)
{
    (void)state;
    struct cs_s3_body body = text("contents");
    body.sha256 = large;
    assert_error(cs_s3_put(s3, "digest", body, true, &err), CS_INVALID, "s3.rejected", "SHA256");
}

static void names_the_missing_permission_and_follows_the_credentials_file(void **state)
{
    (void)state;
    struct cs_s3_settings s = settings;
    s.credentials_file = minio_file("changing");
    CS_AUTO(cs_s3) client = connect_with(s);
    const struct cs_s3_listing listing = {.visit = describe};
    const char wrong[] = "aws_access_key_id=unknown\naws_secret_access_key=wrong\n";
    assert_ok(cs_file_write_atomic(minio_file("changing"), wrong, strlen(wrong), 0600, &err), &err);
    assert_error(cs_s3_put(client, "p", text("1"), false, &err), CS_DENIED, "s3.denied",
                 "blob.s3.credentials_file");
    copy_file("read-only-credentials", "changing");
    assert_ok(cs_s3_head(client, "range", NULL, &err), &err);
    assert_error(cs_s3_put(client, "p", cs_s3_bytes(cs_bytes(large, PART)), false, &err), CS_DENIED,
                 "s3.denied", "grant s3:PutObject on arn:aws:s3:::artifacts/test-");
    assert_error(cs_s3_delete(client, "range", &err), CS_DENIED, "s3.denied", "s3:DeleteObject");
    assert_error(cs_s3_list(client, &listing, &err), CS_DENIED, "s3.denied", "s3:ListBucket");
    copy_file("credentials", "changing");
    assert_ok(cs_s3_put(client, "p", text("1"), false, &err), &err);
    assert_ok(cs_file_write_atomic(minio_file("changing"), "[def", 4, 0600, &err), &err);
    assert_ok(cs_s3_put(client, "p", text("2"), false, &err), &err);
}

static void uses_workload_identity(void **state)
{
    (void)state;
    struct cs_s3_settings s = settings;
    s.credentials_file = NULL;
    s.web_identity_token_file = minio_file("projected-token");
    CS_AUTO(cs_s3) client = connect_with(s);
    copy_file("foreign-token", "projected-token");
    assert_error(cs_s3_put(client, "identity", text("1"), true, &err), CS_DENIED, "s3.denied",
                 "sts:AssumeRoleWithWebIdentity");
    copy_file("token", "projected-token");
    assert_ok(cs_s3_put(client, "identity", text("2"), true, &err), &err);
    assert_object("identity", cs_bytes_str("2"));
}

int main(int argc, char **argv)
{
    const struct CMUnitTest protocol[] = {
        cmocka_unit_test(stores_reads_and_deletes_objects),
        cmocka_unit_test(reads_ranges),
        cmocka_unit_test(uploads_and_copies_a_large_file_in_parts),
        cmocka_unit_test(lets_one_conditional_writer_win),
        cmocka_unit_test(lists_objects_page_by_page),
        cmocka_unit_test(keeps_recent_uploads),
        cmocka_unit_test(distinguishes_a_missing_bucket_from_a_missing_object)};
    const struct CMUnitTest minio_only[] = {
        cmocka_unit_test(aborts_old_uploads), cmocka_unit_test(sends_the_digest_of_the_body),
        cmocka_unit_test(names_the_missing_permission_and_follows_the_credentials_file),
        cmocka_unit_test(uses_workload_identity)};
    const bool own_server = argc < 4;
    signal(SIGPIPE, SIG_IGN);
    unsetenv("AWS_ROLE_ARN");
    if (own_server)
        harness_minio_start(&minio, true);
    snprintf(prefix, sizeof(prefix), "test-%lld", (long long)cs_now_ms());
    settings =
        (struct cs_s3_settings){.url = own_server ? minio.url : argv[1],
                                .bucket = own_server ? HARNESS_MINIO_BUCKET : argv[2],
                                .credentials_file = own_server ? minio.credentials_file : argv[3],
                                .prefix = prefix,
                                .stall_timeout_s = 120,
                                .multipart_above_bytes = PART,
                                .part_bytes = PART};
    s3 = connect_with(settings);
    large = malloc(LARGE);
    cs_random(large, LARGE);
    int failed = cmocka_run_group_tests(protocol, NULL, NULL);
    if (own_server) {
        failed += cmocka_run_group_tests(minio_only, NULL, NULL);
        harness_minio_stop(&minio);
    }
    free(large);
    cs_s3_free(s3);
    return failed;
}
