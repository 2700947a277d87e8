/* Tests how the S3 store handles a faulty or misconfigured server. A relay between the store and a
 * MinIO server injects the faults.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/minio.h"

#include "adapter/s3blob/s3blob.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "crypto/hash.h"

#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/socket.h>

#define OURS "0123456789abcdef"

enum { DEADLINE_MS = 120000, POLL_US = 20000, LARGE = 2 << 20 };

static struct harness_minio minio;
static char directory[200]; /* the spool, and the prefix in the bucket */
static struct cs_err err;

/* --- the relay -------------------------------------------------------------------------------- */

enum fault { NONE, DISCONNECTS, IGNORES_CONDITIONS, DAMAGES_ONCE };

static char relay_url[64];
static int listener;
static _Atomic enum fault fault;
static atomic_int downloads;

static struct sockaddr_in loopback(int port)
{
    return (struct sockaddr_in){.sin_family = AF_INET,
                                .sin_port = htons((uint16_t)port),
                                .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

/* The condition is signed and cannot be removed, so the relay turns the refusal into a success. */
static bool forward(int from, int to)
{
    char data[65536];
    const ssize_t n = read(from, data, sizeof(data));
    if (n <= 0 || fault == DISCONNECTS)
        return false;
    if (n > 12 && memcmp(data, "GET ", 4) == 0)
        downloads++;
    if (n > 12 && fault == IGNORES_CONDITIONS && memcmp(data, "HTTP/1.1 412", 12) == 0)
        memcpy(data, "HTTP/1.1 200", 12);
    char *body = fault == DAMAGES_ONCE ? memmem(data, (size_t)n, "zzzz", 4) : NULL;
    if (body != NULL) {
        *body = '!';
        fault = NONE;
    }
    return send(to, data, (size_t)n, MSG_NOSIGNAL) == n;
}

static void *relay_connection(void *arg)
{
    CS_AUTO_FD client = (int)(intptr_t)arg;
    CS_AUTO_FD server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const struct sockaddr_in address = loopback(atoi(strrchr(minio.url, ':') + 1));
    struct pollfd ends[2] = {{.fd = client, .events = POLLIN}, {.fd = server, .events = POLLIN}};
    bool open = connect(server, (const struct sockaddr *)&address, sizeof(address)) == 0;
    while (open && poll(ends, 2, -1) > 0)
        open = ends[0].revents != 0 ? forward(client, server) : forward(server, client);
    return NULL;
}

static void *accept_connections(void *unused)
{
    for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC)) >= 0;) {
        pthread_t thread;
        if (pthread_create(&thread, NULL, relay_connection, (void *)(intptr_t)fd) == 0)
            pthread_detach(thread);
    }
    return unused;
}

static void start_relay(void)
{
    pthread_t thread;
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof(address);
    listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_int_equal(bind(listener, (struct sockaddr *)&address, size), 0);
    assert_int_equal(listen(listener, 16), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size), 0);
    snprintf(relay_url, sizeof(relay_url), "http://127.0.0.1:%d", ntohs(address.sin_port));
    assert_int_equal(pthread_create(&thread, NULL, accept_connections, NULL), 0);
    pthread_detach(thread);
}

/* --- helpers ---------------------------------------------------------------------------------- */

static struct cs_s3blob_options options(void)
{
    return (struct cs_s3blob_options){.s3 = {.url = relay_url,
                                             .bucket = HARNESS_MINIO_BUCKET,
                                             .prefix = directory + 1,
                                             .credentials_file = minio.credentials_file,
                                             .attempts = 1},
                                      .installation = OURS,
                                      .spool = directory};
}

static struct cs_blobs *open_with(struct cs_s3blob_options o)
{
    struct cs_blobs *b = NULL;
    assert_ok(cs_s3blob_open(&o, &b, &err), &err);
    return b;
}

static struct cs_blobs *open_marked(void)
{
    struct cs_blobs *b = open_with(options());
    assert_ok(cs_blobs_mark(b, OURS, &err), &err);
    return b;
}

static void assert_waits(enum cs_rc rc, const char *code)
{
    assert_rc(CS_RETRY, rc);
    assert_string_equal(err.code, code);
}

static void wait_for_result(struct cs_blobs *b, const char *name, enum cs_rc expected)
{
    const int64_t until_ms = cs_monotonic_ms() + DEADLINE_MS;
    while (cs_blob_stat(b, name, NULL, &err) != expected) {
        if (cs_monotonic_ms() > until_ms)
            fail_msg("%s: %s", name, err.msg);
        usleep(POLL_US);
    }
}

static int begin(void **state)
{
    (void)state;
    fault = NONE;
    harness_tmpdir(directory, sizeof(directory));
    return 0;
}

static int end(void **state)
{
    (void)state;
    harness_tmpdir_remove(directory);
    return 0;
}

/* --- tests ------------------------------------------------------------------------------------ */

static void refuses_server_that_ignores_conditions(void **state)
{
    const struct cs_s3blob_options o = options();
    CS_AUTO(cs_blobs) b = NULL;
    (void)state;
    fault = IGNORES_CONDITIONS;
    assert_rc(CS_INVALID, cs_s3blob_open(&o, &b, &err));
    assert_string_equal(err.code, "blob.unconditional");
    fault = DISCONNECTS;
    b = open_with(o);
    fault = IGNORES_CONDITIONS;
    const int64_t until_ms = cs_monotonic_ms() + DEADLINE_MS;
    do {
        usleep(POLL_US);
        assert_rc(CS_RETRY, cs_blob_put(b, "a", cs_bytes_str("x"), NULL, &err));
    } while (strcmp(err.code, "blob.unconditional") != 0 && cs_monotonic_ms() < until_ms);
    assert_string_equal(err.code, "blob.unconditional");
}

static void reports_no_loss_without_the_marker(void **state)
{
    struct cs_s3blob_options wrong_bucket = options();
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    (void)state;
    wrong_bucket.s3.bucket = "no-such-bucket";
    CS_AUTO(cs_blobs) b = open_with(options());
    CS_AUTO(cs_blobs) wrong = open_with(wrong_bucket);
    assert_waits(cs_blob_stat(wrong, "a", NULL, &err), "blob.store");
    assert_waits(cs_blob_stat(b, "a", NULL, &err), "blob.not_mounted");
    assert_ok(cs_blobs_mark(b, "fedcba9876543210", &err), &err);
    assert_waits(cs_blob_get(b, "a", &got, &err), "blob.other_installation");
    assert_ok(cs_blobs_mark(b, OURS, &err), &err);
    assert_rc(CS_NOT_FOUND, cs_blob_get(b, "a", &got, &err));
}

static void waits_when_writes_are_denied(void **state)
{
    char credentials[400];
    struct cs_s3blob_options o = options();
    struct cs_blob_draft d;
    (void)state;
    snprintf(credentials, sizeof(credentials), "%s/read-only-credentials", minio.directory);
    o.s3.credentials_file = credentials;
    CS_AUTO(cs_blobs) writer = open_marked();
    CS_AUTO(cs_blobs) denied = open_with(o);
    assert_waits(cs_blob_put(denied, "a", cs_bytes_str("x"), NULL, &err), "blob.store");
    assert_waits(cs_blob_reserve(denied, "a", 100, &d, &err), "blob.store");
    assert_waits(cs_blobs_check(denied, OURS, &err), "blob.store");
    o.read_only = true;
    CS_AUTO(cs_blobs) reader = open_with(o);
    assert_ok(cs_blobs_check(reader, OURS, &err), &err);
}

static void writes_marker_after_an_outage_at_start(void **state)
{
    (void)state;
    fault = DISCONNECTS;
    CS_AUTO(cs_blobs) b = open_with(options());
    assert_waits(cs_blobs_mark(b, OURS, &err), "blob.store");
    assert_waits(cs_blob_stat(b, "a", NULL, &err), "blob.store");
    assert_waits(cs_blob_remove(b, "a", &err), "blob.store");
    fault = NONE;
    wait_for_result(b, "a", CS_NOT_FOUND);
}

static void keeps_reserved_blob_across_outage_and_restart(void **state)
{
    struct cs_s3blob_options o = options();
    struct cs_blob_draft d;
    CS_AUTO_BUF got = CS_BUF_INIT(64);
    CS_AUTO(cs_blobs) b = open_marked();
    (void)state;
    assert_ok(cs_blob_reserve(b, "signatures/job-0", 100, &d, &err), &err);
    fault = DISCONNECTS;
    assert_waits(cs_blob_put_reserved(b, &d, "signatures/job-0", cs_bytes_str("raw"), &err),
                 "blob.store");
    assert_waits(cs_blob_reserve(b, "signatures/job-1", 100, &d, &err), "blob.store");
    cs_blobs_freep(&b);
    fault = NONE;
    o.reserves = true;
    b = open_with(o);
    assert_ok(cs_blob_get(b, "signatures/job-0", &got, &err), &err);
    assert_true(cs_bytes_eq(cs_buf_view(&got), cs_bytes_str("raw")));
}

static void verifies_and_reuses_downloads(void **state)
{
    static uint8_t contents[LARGE];
    static uint8_t got[LARGE];
    char name[100] = "org/";
    uint64_t size = 0;
    CS_AUTO(cs_blobs) b = open_marked();
    (void)state;
    memset(contents, 'z', LARGE);
    cs_sha256_hex(contents, LARGE, name + strlen(name));
    assert_ok(cs_blob_put(b, name, cs_bytes(contents, LARGE), NULL, &err), &err);
    fault = DAMAGES_ONCE;
    downloads = 0;
    /* The first call downloads twice, the second once, and the third reuses that download. */
    for (int i = 0; i < 3; i++) {
        CS_AUTO_FD fd = -1;
        assert_ok(cs_blob_open(b, name, &fd, &size, &err), &err);
        assert_ok(cs_fd_pread_full(fd, got, LARGE, 0, &err), &err);
        assert_true(memcmp(got, contents, LARGE) == 0);
    }
    assert_int_equal(downloads, 3);
}

static void marks_no_folder_that_is_being_swept(void **state)
{
    CS_AUTO(cs_blobs) b = open_marked();
    (void)state;
    assert_ok(cs_folder_mark(b, "org/request", &err), &err);
    assert_ok(cs_blob_put(b, "drafts/sweep-org_request", cs_bytes_str(""), NULL, &err), &err);
    assert_waits(cs_folder_mark(b, "org/request", &err), "blob.store");
}

/* Acts as a client that repeats its submission after the sweep has decided to delete it. */
static enum cs_folder_fate remove_mark_as_a_retry_does(void *store, const char *folder)
{
    assert_ok(cs_folder_mark(store, folder, &err), &err);
    cs_folder_unmark(store, folder);
    return CS_FOLDER_FORSAKEN;
}

static void keeps_folder_that_is_submitted_during_the_sweep(void **state)
{
    CS_AUTO(cs_blobs) b = open_marked();
    (void)state;
    assert_ok(cs_folder_mark(b, "org/request", &err), &err);
    assert_ok(cs_blob_put(b, "org/request/aa", cs_bytes_str("x"), NULL, &err), &err);
    assert_int_equal(cs_folders_sweep(b, -60000, remove_mark_as_a_retry_does, b), 0);
    assert_ok(cs_blob_stat(b, "org/request/aa", NULL, &err), &err);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {TEST(refuses_server_that_ignores_conditions),
                                       TEST(reports_no_loss_without_the_marker),
                                       TEST(waits_when_writes_are_denied),
                                       TEST(writes_marker_after_an_outage_at_start),
                                       TEST(keeps_reserved_blob_across_outage_and_restart),
                                       TEST(verifies_and_reuses_downloads),
                                       TEST(marks_no_folder_that_is_being_swept),
                                       TEST(keeps_folder_that_is_submitted_during_the_sweep)};
    harness_minio_start(&minio, false);
    start_relay();
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    harness_minio_stop(&minio);
    return failed;
}
