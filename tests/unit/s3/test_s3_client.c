/* Tests the S3 client's signatures, settings and credentials, and its behavior after failures. A
 * scripted server on the loopback address supplies the responses.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/internal.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "harness/reserved_port.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_STEPS = 8, TEXT = 4096 };

/* The server sends one response per connection. It sends none after the end of the script. */
static struct {
    int socket;
    char url[64];
    pthread_t thread;
    pthread_mutex_t lock;
    char responses[MAX_STEPS][TEXT];
    char requests[MAX_STEPS][TEXT];
    size_t n_responses;
    size_t n_requests;
} server = {.lock = PTHREAD_MUTEX_INITIALIZER};

static char directory[256];
static char credentials_file[300];
static char token_file[300];
static struct cs_s3_settings settings;
static struct cs_err err;

static void read_request(int fd, char text[TEXT])
{
    for (size_t n = 0;;) {
        const ssize_t got = read(fd, text + n, TEXT - 1 - n);
        if (got <= 0)
            return;
        n += (size_t)got;
        const char *end = strstr(text, "\r\n\r\n");
        const char *length = strstr(text, "Content-Length: ");
        if (end != NULL && strlen(end + 4) >= (length == NULL ? 0 : strtoul(length + 16, NULL, 10)))
            return;
    }
}

static size_t count_requests(void)
{
    pthread_mutex_lock(&server.lock);
    const size_t n = server.n_requests;
    pthread_mutex_unlock(&server.lock);
    return n;
}

static void *serve(void *unused)
{
    for (int fd; (fd = accept(server.socket, NULL, NULL)) >= 0; close(fd)) {
        char text[TEXT] = "";
        read_request(fd, text);
        pthread_mutex_lock(&server.lock);
        const size_t step = server.n_requests++ % MAX_STEPS;
        memcpy(server.requests[step], text, TEXT);
        cs_ignore(cs_fd_write_all(fd, server.responses[step], strlen(server.responses[step]), NULL),
                  "the client may have closed the connection");
        pthread_mutex_unlock(&server.lock);
    }
    return unused;
}

static void respond_raw(int status, const char *headers, size_t length, const char *body)
{
    pthread_mutex_lock(&server.lock);
    snprintf(server.responses[server.n_responses++], TEXT,
             "HTTP/1.1 %d X\r\nConnection: close\r\n%sContent-Length: %zu\r\n\r\n%s", status,
             headers, length, body);
    pthread_mutex_unlock(&server.lock);
}

static void respond(int status, const char *body)
{
    respond_raw(status, "ETag: \"1\"\r\n", strlen(body), body);
}

static void respond_error(int status, const char *code)
{
    char body[200];
    snprintf(body, sizeof(body), " \n<?xml version=\"1.0\"?><Error><Code>%s</Code></Error>", code);
    respond(status, body);
}

static void respond_session(const char *id)
{
    char expiration[CS_TIME_TEXT];
    char body[600];
    cs_time_format(cs_now_ms() + 3600000, expiration);
    snprintf(body, sizeof(body),
             "<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>%s</AccessKeyId>"
             "<SecretAccessKey>s</SecretAccessKey><SessionToken>token-%s</SessionToken><Expiration>"
             "%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>",
             id, id, expiration);
    respond(200, body);
}

static void assert_request(size_t step, const char *part)
{
    pthread_mutex_lock(&server.lock);
    const bool found = strstr(server.requests[step], part) != NULL;
    pthread_mutex_unlock(&server.lock);
    if (!found)
        fail_msg("request %zu lacks \"%s\":\n%s", step, part, server.requests[step]);
}

static void assert_error(enum cs_rc rc, enum cs_rc expected, const char *code, const char *part)
{
    if (rc != expected || strcmp(err.code, code) != 0 || strstr(err.msg, part) == NULL)
        fail_msg("%s %s: %s", cs_rc_name(rc), err.code, err.msg);
}

static int reset(void **state)
{
    (void)state;
    pthread_mutex_lock(&server.lock);
    memset(server.responses, 0, sizeof(server.responses));
    memset(server.requests, 0, sizeof(server.requests));
    server.n_requests = server.n_responses = 0;
    pthread_mutex_unlock(&server.lock);
    settings = (struct cs_s3_settings){.url = server.url,
                                       .bucket = "bucket",
                                       .credentials_file = credentials_file,
                                       .attempts = 3,
                                       .retry_window_ms = 600000};
    return 0;
}

static struct cs_s3 *new_client(void)
{
    struct cs_s3 *s3 = NULL;
    assert_ok(cs_s3_new(&settings, &s3, &err), &err);
    return s3;
}

static enum cs_rc put(struct cs_s3 *s3)
{
    return cs_s3_put(s3, "k", cs_s3_bytes(cs_bytes_str("body")), true, &err);
}

/* The expected signature is the example "GET Object" in the Amazon S3 API reference. */
static void signs_as_the_specification_does(void **state)
{
    (void)state;
    const char *empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    const struct cs_s3_access_key key = {.id = "EXAMPLE",
                                         .secret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};
    char date[CS_S3_DATE_SIZE];
    char authorization[CS_S3_AUTHORIZATION_SIZE];
    cs_s3_format_date(1369353600000, date);
    const struct cs_curl_header headers[] = {{"host", "examplebucket.s3.amazonaws.com"},
                                             {"if-none-match", NULL},
                                             {"range", "bytes=0-9"},
                                             {"x-amz-content-sha256", empty},
                                             {"x-amz-date", date}};
    const struct cs_s3_signed_request request = {"GET", "/test.txt", "",   headers,
                                                 5,     empty,       date, "us-east-1"};
    assert_ok(cs_s3_sign(&request, &key, authorization, &err), &err);
    assert_string_equal(authorization,
                        "AWS4-HMAC-SHA256 Credential=EXAMPLE/20130524/us-east-1/s3/aws4_request,"
                        "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date,Signature="
                        "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
}

static void assert_invalid(struct cs_s3_settings s, const char *part)
{
    struct cs_s3 *s3 = NULL;
    s.url = s.url == NULL ? "https://s3.example" : s.url;
    s.bucket = s.bucket == NULL ? "bucket" : s.bucket;
    assert_error(cs_s3_new(&s, &s3, &err), CS_INVALID, "", part);
}

static void rejects_invalid_settings_and_keys(void **state)
{
    (void)state;
    assert_invalid((struct cs_s3_settings){0}, "has no credentials");
    assert_invalid((struct cs_s3_settings){.url = "s3://bucket"}, "https://");
    assert_invalid((struct cs_s3_settings){.url = "http://s3.example"}, "blob.s3.allow_plain");
    assert_invalid((struct cs_s3_settings){.url = "https://s3.example/bucket"}, "path");
    assert_invalid((struct cs_s3_settings){.url = "https://a:b@s3.example"}, "password");
    assert_invalid((struct cs_s3_settings){.bucket = "a/b/c"}, "blob.s3.bucket");
    assert_invalid((struct cs_s3_settings){.region = "eu\r\nx"}, "blob.s3.region");
    assert_invalid((struct cs_s3_settings){.prefix = "a/../b"}, "blob.s3.prefix");
    assert_invalid(
        (struct cs_s3_settings){.web_identity_token_file = "t", .sts_url = "http://sts.example"},
        "blob.s3.sts_url");
    CS_AUTO(cs_s3) s3 = new_client();
    const char *keys[] = {"", "/a", "a/", "a//b", "../a", "a/."};
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
        assert_error(cs_s3_delete(s3, keys[i], &err), CS_INVALID, "s3.key", "");
    assert_int_equal(count_requests(), 0);
}

static void derives_the_hosts_of_aws(void **state)
{
    (void)state;
    settings = (struct cs_s3_settings){.url = "https://s3.eu-west-1.amazonaws.com",
                                       .bucket = "bucket",
                                       .prefix = "a/b",
                                       .region = "eu-west-1",
                                       .web_identity_token_file = token_file};
    CS_AUTO(cs_s3) s3 = new_client();
    assert_string_equal(s3->host, "bucket.s3.eu-west-1.amazonaws.com");
    assert_string_equal(s3->credentials.sts_url, "https://sts.eu-west-1.amazonaws.com/");
    assert_string_equal(cs_s3_location(s3), "s3://bucket/a/b/");
}

static void selects_the_profile_of_a_credentials_file(void **state)
{
    (void)state;
    struct cs_s3_access_key key;
    const char *several = "[default]\r\n# aws_session_token = no\r\naws_access_key_id=A\r\n"
                          " aws_secret_access_key = s/+= \r\n[other]\naws_access_key_id=B\n";
    assert_ok(cs_s3_parse_credentials(cs_bytes_str(several), &key, &err), &err);
    assert_string_equal(key.id, "A");
    assert_string_equal(key.secret, "s/+=");
    assert_string_equal(key.session_token, "");
    const char *no_default = "[a]\naws_access_key_id=A\naws_secret_access_key=hidden\n[b]\n";
    assert_rc(CS_INVALID, cs_s3_parse_credentials(cs_bytes_str(no_default), &key, &err));
    assert_null(strstr(err.msg, "hidden"));
    assert_ok(cs_s3_parse_credentials(cs_bytes(no_default, strlen(no_default) - 4), &key, &err),
              &err);
}

static void repeats_a_request_a_limited_number_of_times(void **state)
{
    (void)state;
    CS_AUTO(cs_s3) s3 = new_client();
    respond_error(503, "SlowDown");
    respond_error(409, "ConditionalRequestConflict");
    respond(200, "");
    assert_ok(put(s3), &err);
    assert_request(2, "if-none-match: *");
    assert_request(2, "\r\n\r\nbody");
    assert_error(put(s3), CS_RETRY, "s3.unavailable", server.url);
    assert_int_equal(count_requests(), 6);
}

static void classifies_refusals_without_repeating(void **state)
{
    (void)state;
    CS_AUTO(cs_s3) s3 = new_client();
    CS_AUTO_BUF got = CS_BUF_INIT(100);
    respond(404, "<html>This is not an S3 server</html>");
    respond_error(507, "XMinioStorageFull");
    respond_error(403, "RequestTimeTooSkewed");
    respond_raw(301, "x-amz-bucket-region: eu-west-1\r\n", 0, "");
    respond(404, "<!DOCTYPE Error [<!ENTITY e \"\">]><Error><Code>NoSuchKey</Code></Error>");
    assert_error(cs_s3_get_buf(s3, "k", &got, &err), CS_RETRY, "s3.unavailable", "blob.s3.url");
    assert_error(put(s3), CS_RETRY, "disk.full", "");
    assert_error(put(s3), CS_DENIED, "s3.denied", "clock");
    assert_error(put(s3), CS_INVALID, "s3.rejected", "region eu-west-1");
    assert_error(cs_s3_get_buf(s3, "k", &got, &err), CS_RETRY, "s3.unavailable", "");
    assert_int_equal(got.len, 0);
}

static void resumes_an_interrupted_download(void **state)
{
    (void)state;
    CS_AUTO(cs_s3) s3 = new_client();
    CS_AUTO_BUF got = CS_BUF_INIT(100);
    respond_raw(200, "ETag: \"1\"\r\n", 10, "0123");
    respond_raw(206, "ETag: \"1\"\r\nContent-Range: bytes 4-9/10\r\n", 6, "45");
    respond(200, "0123456789"); /* this response ignores the range */
    assert_ok(cs_s3_get_buf(s3, "k", &got, &err), &err);
    assert_request(1, "range: bytes=4-9");
    respond_raw(200, "ETag: \"1\"\r\n", 10, "0123");
    respond_raw(206, "ETag: \"2\"\r\nContent-Range: bytes 4-9/10\r\n", 6, "efghij");
    assert_error(cs_s3_get_buf(s3, "k", &got, &err), CS_RETRY, "s3.unavailable", "replaced");
    assert_string_equal(cs_buf_cstr(&got), "0123456789");
}

static void detects_a_failed_completion_despite_status_200(void **state)
{
    (void)state;
    settings.multipart_above_bytes = 1;
    CS_AUTO(cs_s3) s3 = new_client();
    respond(404, "");
    respond(200, "<R><UploadId>u+1</UploadId></R>");
    respond(200, "");
    respond_error(200, "InternalError");
    respond_error(200, "PreconditionFailed");
    respond(204, "");
    assert_error(put(s3), CS_EXISTS, "s3.exists", "");
    assert_request(4, "if-none-match: *");
    assert_request(5, "DELETE /bucket/k?uploadId=u%2B1 ");
}

static enum cs_rc ignore_entry(void *ctx, const struct cs_s3_entry *entry, struct cs_err *e)
{
    (void)ctx;
    (void)entry;
    (void)e;
    return CS_OK;
}

static void rejects_an_incomplete_or_endless_listing(void **state)
{
    (void)state;
    CS_AUTO(cs_s3) s3 = new_client();
    const struct cs_s3_listing listing = {.visit = ignore_entry};
    respond(200, "<html/>");
    assert_error(cs_s3_list(s3, &listing, &err), CS_RETRY, "s3.unavailable", "ListBucketResult");
    for (int i = 0; i < 2; i++)
        respond(200, "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t"
                     "</NextContinuationToken></ListBucketResult>");
    assert_error(cs_s3_list(s3, &listing, &err), CS_RETRY, "s3.unavailable", "repeats");
}

static void renews_temporary_credentials(void **state)
{
    (void)state;
    settings.credentials_file = NULL;
    setenv("AWS_WEB_IDENTITY_TOKEN_FILE", token_file, 1);
    setenv("AWS_ROLE_ARN", "arn:aws:iam::1:role/r", 1);
    CS_AUTO(cs_s3) s3 = new_client();
    unsetenv("AWS_WEB_IDENTITY_TOKEN_FILE");
    unsetenv("AWS_ROLE_ARN");
    respond_session("A");
    respond(200, "");
    respond(200, "");
    assert_ok(put(s3), &err);
    assert_ok(put(s3), &err);
    assert_request(0, "&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fr&WebIdentityToken=j.w.t");
    assert_request(2, "x-amz-security-token: token-A");
    assert_true(s3->credentials.renew_ms < s3->credentials.expires_ms - 1000000);

    s3->credentials.renew_ms = 0; /* an outage of STS does not affect a valid key */
    respond(503, "");
    respond(200, "");
    assert_ok(put(s3), &err);
    assert_request(4, "token-A");

    reset(NULL);
    s3->credentials.renew_ms = 0;
    respond_session("B");
    respond_error(400, "ExpiredToken");
    respond_session("C");
    respond(200, "");
    assert_ok(put(s3), &err);
    assert_request(1, "Credential=B/");
    assert_request(3, "Credential=C/");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(signs_as_the_specification_does, reset),
        cmocka_unit_test_setup(rejects_invalid_settings_and_keys, reset),
        cmocka_unit_test_setup(derives_the_hosts_of_aws, reset),
        cmocka_unit_test_setup(selects_the_profile_of_a_credentials_file, reset),
        cmocka_unit_test_setup(repeats_a_request_a_limited_number_of_times, reset),
        cmocka_unit_test_setup(classifies_refusals_without_repeating, reset),
        cmocka_unit_test_setup(resumes_an_interrupted_download, reset),
        cmocka_unit_test_setup(detects_a_failed_completion_despite_status_200, reset),
        cmocka_unit_test_setup(rejects_an_incomplete_or_endless_listing, reset),
        cmocka_unit_test_setup(renews_temporary_credentials, reset)};
    const char key[] = "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n";
    int port = 0;
    signal(SIGPIPE, SIG_IGN);
    unsetenv("AWS_WEB_IDENTITY_TOKEN_FILE");
    harness_tmpdir(directory, sizeof(directory));
    snprintf(credentials_file, sizeof(credentials_file), "%s/credentials", directory);
    snprintf(token_file, sizeof(token_file), "%s/token", directory);
    assert_ok(cs_file_write_atomic(credentials_file, key, strlen(key), 0600, &err), &err);
    assert_ok(cs_file_write_atomic(token_file, "j.w.t\n", 6, 0600, &err), &err);
    server.socket = harness_reserve_port(&port);
    snprintf(server.url, sizeof(server.url), "http://127.0.0.1:%d", port);
    assert_int_equal(listen(server.socket, 8), 0);
    assert_int_equal(pthread_create(&server.thread, NULL, serve, NULL), 0);
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    shutdown(server.socket, SHUT_RDWR);
    pthread_join(server.thread, NULL);
    harness_tmpdir_remove(directory);
    return failed;
}
