/* Tests downloads from the test's own servers on two loopback addresses, of which only one is
 * allowed. tests/unit/notifier/test_reach.c tests which addresses are public.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/retrieve/retrieve.h"
#include "base/clock.h"
#include "base/str.h"

#include <arpa/inet.h>
#include <cmocka.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { ANSWERS = 8, TEXT = 4096 };

#define FILE_ANSWER "HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nthe file"

/* A server that sends its responses in order, one per connection, and records the requests. */
struct server {
    int fd;
    unsigned port;
    pthread_t thread;
    char url[64];
    char answers[ANSWERS][TEXT];
    char asked[ANSWERS][TEXT];
    size_t n_answers;
    size_t connections;
    bool hangs;                 /* after responding, wait for the client to close */
    struct cs_retriever *stops; /* stopped once a request has arrived */
};

static void *serve(void *arg)
{
    struct server *s = arg;
    for (int fd = -1; s->connections < ANSWERS && (fd = accept(s->fd, NULL, NULL)) >= 0;) {
        const size_t i = s->connections++;
        char byte = 0;
        for (size_t n = 0; n < TEXT - 1 && strstr(s->asked[i], "\r\n\r\n") == NULL &&
                           recv(fd, s->asked[i] + n, 1, 0) == 1;)
            n++;
        send(fd, s->answers[i], strlen(s->answers[i]), MSG_NOSIGNAL);
        if (s->stops != NULL)
            cs_retriever_stop(s->stops);
        if (s->hangs)
            recv(fd, &byte, 1, 0);
        close(fd);
    }
    return NULL;
}

static struct server *server_new(const char *address)
{
    struct server *s = calloc(1, sizeof(*s));
    struct sockaddr_in in = {.sin_family = AF_INET};
    socklen_t size = sizeof(in);
    assert_non_null(s);
    assert_int_equal(inet_pton(AF_INET, address, &in.sin_addr), 1);
    s->fd = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(bind(s->fd, (struct sockaddr *)&in, size), 0);
    assert_int_equal(listen(s->fd, ANSWERS), 0);
    assert_int_equal(getsockname(s->fd, (struct sockaddr *)&in, &size), 0);
    s->port = ntohs(in.sin_port);
    snprintf(s->url, sizeof(s->url), "http://%s:%u/a?sig=secret", address, s->port);
    return s;
}

static void add_response(struct server *s, const char *answer)
{
    snprintf(s->answers[s->n_answers++], TEXT, "%s", answer);
}

static void redirects(struct server *s, const char *to)
{
    snprintf(s->answers[s->n_answers++], TEXT,
             "HTTP/1.1 302 Found\r\nLocation: %.200s\r\nContent-Length: 5\r\n\r\nmoved", to);
}

/* Two servers at the allowed address, one at the other address, and one download. */
struct fixture {
    struct server *first, *second, *unlisted;
    struct cs_retriever *r;
    struct cs_retrieval what;
    struct cs_buf file;
    struct cs_retrieved got;
    struct cs_err err;
};

static const struct cs_retrieve_header secrets[] = {
    {"Authorization", "Bearer secret"}, {"X-Api-Key", "secret"}, {"X-Empty", ""}};

static struct cs_retriever *retriever(const char *networks, bool allow_plain)
{
    const struct cs_retriever_options o = {
        .networks = networks, .allow_plain = allow_plain, .timeout_ms = 60000};
    struct cs_retriever *r = NULL;
    struct cs_err err = {0};
    assert_ok(cs_retriever_open(&o, &r, &err), &err);
    return r;
}

static int begin(void **state)
{
    struct fixture *s = calloc(1, sizeof(*s));
    assert_non_null(s);
    s->first = server_new("127.0.0.1");
    s->second = server_new("127.0.0.1");
    s->unlisted = server_new("127.0.0.2");
    s->r = retriever("127.0.0.1", true);
    s->what = (struct cs_retrieval){
        .url = s->first->url, .headers = secrets, .n_headers = 3, .max_bytes = 8};
    s->file = CS_BUF_INIT(TEXT);
    *state = s;
    return 0;
}

static int end(void **state)
{
    struct fixture *s = *state;
    struct server *all[] = {s->first, s->second, s->unlisted};
    for (size_t i = 0; i < 3; i++) {
        close(all[i]->fd);
        free(all[i]);
    }
    cs_retriever_close(s->r);
    cs_buf_done(&s->file);
    free(s);
    return 0;
}

/* Runs the servers for the duration of one download, and checks its result. With CS_OK, the file
 * must have arrived. */
static void expect(struct fixture *s, enum cs_rc rc, const char *code)
{
    struct server *all[] = {s->first, s->second, s->unlisted};
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(pthread_create(&all[i]->thread, NULL, serve, all[i]), 0);
    const enum cs_rc got =
        cs_retrieve(s->r, &s->what, cs_retrieve_to_buf, &s->file, &s->got, &s->err);
    for (size_t i = 0; i < 3; i++) {
        shutdown(all[i]->fd, SHUT_RDWR);
        pthread_join(all[i]->thread, NULL);
    }
    assert_string_equal(s->err.code, code);
    assert_rc(rc, got);
    assert_null(strstr(s->err.msg, "secret"));
    if (rc == CS_OK)
        assert_string_equal(cs_buf_cstr(&s->file), "the file");
}

static void ignores_environment_proxy(void **state)
{
    struct fixture *s = *state;
    add_response(s->first, FILE_ANSWER);
    setenv("http_proxy", s->second->url, 1);
    unsetenv("no_proxy");
    unsetenv("NO_PROXY");
    expect(s, CS_OK, "");
    unsetenv("http_proxy");
    assert_int_equal(s->got.status, 200);
    assert_int_equal(s->got.size, 8);
    assert_true(cs_str_starts(s->first->asked[0], "GET /a?sig=secret HTTP/1.1\r\n"));
    assert_non_null(strstr(s->first->asked[0],
                           "\r\nAuthorization: Bearer secret\r\nX-Api-Key: secret\r\nX-Empty:"));
    assert_int_equal(s->second->connections, 0);
}

static void encodes_spaces_and_keeps_escapes(void **state)
{
    struct fixture *s = *state;
    char url[TEXT];
    snprintf(url, sizeof(url), "http://127.0.0.1:%u/job/a%%2Fb/My App \xc3\xa4.exe?x=%%3D+1",
             s->first->port);
    s->what.url = url;
    add_response(s->first, FILE_ANSWER);
    expect(s, CS_OK, "");
    *strchr(s->first->asked[0], '\r') = '\0';
    assert_string_equal(s->first->asked[0],
                        "GET /job/a%2Fb/My%20App%20%C3%A4.exe?x=%3D+1 HTTP/1.1");
}

static void rejects_unlisted_address(void **state)
{
    struct fixture *s = *state;
    s->what.url = s->unlisted->url;
    add_response(s->unlisted, FILE_ANSWER);
    expect(s, CS_INVALID, "retrieval.address");
    assert_non_null(strstr(s->err.msg, "retrieval.networks"));
    assert_int_equal(s->unlisted->connections, 0);
}

static void filters_host_name_by_resolved_address(void **state)
{
    struct fixture *s = *state;
    char url[TEXT];
    snprintf(url, sizeof(url), "https://localhost:%u/", s->first->port);
    cs_retriever_close(s->r);
    s->r = retriever("", false);
    s->what.url = url;
    s->what.timeout_ms = 5000;
    expect(s, CS_INVALID, "retrieval.address");
    assert_int_equal(s->first->connections, 0);
}

static void filters_redirect_targets(void **state)
{
    struct fixture *s = *state;
    redirects(s->first, s->unlisted->url);
    add_response(s->unlisted, FILE_ANSWER);
    expect(s, CS_INVALID, "retrieval.address");
    assert_int_equal(s->unlisted->connections, 0);
}

static void headers_stay_with_their_origin(void **state)
{
    struct fixture *s = *state;
    char url[TEXT];
    char other[TEXT];
    snprintf(url, sizeof(url), "http://user:secret@127.0.0.1:%u/", s->first->port);
    snprintf(other, sizeof(other), "//127.0.0.1:%u/c", s->second->port);
    s->what =
        (struct cs_retrieval){.url = url, .headers = secrets + 1, .n_headers = 1, .max_bytes = 8};
    redirects(s->first, "/b");
    redirects(s->first, other);
    redirects(s->second, s->first->url);
    add_response(s->first, FILE_ANSWER);
    expect(s, CS_OK, "");
    assert_non_null(strstr(s->first->asked[1], "X-Api-Key: secret"));
    assert_non_null(strstr(s->first->asked[1], "Authorization: Basic"));
    assert_true(cs_str_starts(s->second->asked[0], "GET /c "));
    assert_null(strstr(s->second->asked[0], "X-Api-Key"));
    assert_null(strstr(s->second->asked[0], "Authorization"));
    assert_null(strstr(s->first->asked[2], "X-Api-Key"));
}

static void follows_five_redirects(void **state)
{
    struct fixture *s = *state;
    for (int i = 0; i < CS_RETRIEVE_REDIRECTS; i++)
        redirects(s->first, "/again");
    add_response(s->first, FILE_ANSWER);
    expect(s, CS_OK, "");
}

static void rejects_sixth_redirect(void **state)
{
    struct fixture *s = *state;
    for (int i = 0; i <= CS_RETRIEVE_REDIRECTS; i++)
        redirects(s->first, "/again");
    add_response(s->first, FILE_ANSWER);
    expect(s, CS_INVALID, "retrieval.redirect");
    assert_int_equal(s->first->connections, CS_RETRIEVE_REDIRECTS + 1);
}

static void rejects_redirect_to_other_protocol(void **state)
{
    struct fixture *s = *state;
    char url[TEXT];
    snprintf(url, sizeof(url), "ftp://127.0.0.1:%u/secret", s->second->port);
    redirects(s->first, url);
    expect(s, CS_INVALID, "retrieval.redirect");
    assert_int_equal(s->second->connections, 0);
}

static void rejects_oversized_content_length(void **state)
{
    struct fixture *s = *state;
    add_response(s->first, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nt");
    expect(s, CS_LIMIT, "retrieval.too_large");
    assert_int_equal(s->file.len, 0);
}

static void limits_size_of_chunked_body(void **state)
{
    struct fixture *s = *state;
    add_response(s->first, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                           "8\r\nthe file\r\n1\r\n!\r\n0\r\n\r\n");
    expect(s, CS_LIMIT, "retrieval.too_large");
}

static void rejects_truncated_body(void **state)
{
    struct fixture *s = *state;
    add_response(s->first, "HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nthe");
    expect(s, CS_RETRY, "retrieval.unreachable");
}

static void returns_sink_error(void **state)
{
    struct fixture *s = *state;
    s->file = CS_BUF_INIT(2);
    add_response(s->first, FILE_ANSWER);
    expect(s, CS_LIMIT, "");
}

static void keeps_error_body_out_of_sink(void **state)
{
    struct fixture *s = *state;
    add_response(s->first, "HTTP/1.1 404 No\r\nContent-Length: 14\r\n\r\nno secret here");
    expect(s, CS_INVALID, "retrieval.status");
    assert_int_equal(s->got.status, 404);
    assert_string_equal(s->got.text, "no secret here");
    assert_int_equal(s->file.len, 0);
}

static void reports_retry_after(void **state)
{
    struct fixture *s = *state;
    add_response(s->first, "HTTP/1.1 503 Busy\r\nRetry-After: 7\r\nContent-Length: 0\r\n\r\n");
    expect(s, CS_RETRY, "retrieval.status");
    assert_int_equal(s->got.retry_after_ms, 7000);
}

static void times_out(void **state)
{
    struct fixture *s = *state;
    const int64_t began = cs_monotonic_ms();
    s->first->hangs = true;
    s->what.timeout_ms = 200;
    expect(s, CS_RETRY, "retrieval.timeout");
    assert_true(cs_monotonic_ms() - began < 30000);
}

static void aborts_when_stopped(void **state)
{
    struct fixture *s = *state;
    s->first->hangs = true;
    s->first->stops = s->r;
    expect(s, CS_RETRY, "retrieval.stopped");
}

static const char *checked(const struct cs_retriever *r, const char *url, const char *name,
                           const char *value)
{
    static struct cs_err err;
    const struct cs_retrieve_header h = {name, value};
    const struct cs_retrieval what = {.url = url, .headers = &h, .n_headers = 1};
    cs_err_clear(&err);
    const enum cs_rc rc = cs_retrieve_check(r, &what, &err);
    assert_rc(err.code[0] == '\0' ? CS_OK : CS_INVALID, rc);
    assert_null(strstr(err.msg, "secret"));
    return err.code;
}

static void validates_url_and_headers(void **state)
{
    static const char good[] = "HTTPS://build.example/a";
    static const char *const urls[] = {"http://build.example/secret",
                                       "ftp://build.example/a",
                                       "file:///a",
                                       "build.example/secret",
                                       "https://",
                                       "https://build.example/a\r\nb",
                                       ""};
    static const char *const names[] = {"",       "A B",  "Authorization: secret",
                                        "A\r\nB", "host", "Content-Length"};
    CS_AUTO(cs_retriever) r = retriever("", false);
    (void)state;
    assert_string_equal(checked(r, good, "X-Key", "a\tb"), "");
    for (size_t i = 0; i < sizeof(urls) / sizeof(urls[0]); i++)
        assert_string_equal(checked(r, urls[i], "X-Key", "a"), "retrieval.url");
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        assert_string_equal(checked(r, good, names[i], "secret"), "retrieval.header");
    assert_string_equal(checked(r, good, "X-Key", "secret\r\nX-Other: b"), "retrieval.header");
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {TEST(ignores_environment_proxy),
                                       TEST(encodes_spaces_and_keeps_escapes),
                                       TEST(rejects_unlisted_address),
                                       TEST(filters_host_name_by_resolved_address),
                                       TEST(filters_redirect_targets),
                                       TEST(headers_stay_with_their_origin),
                                       TEST(follows_five_redirects),
                                       TEST(rejects_sixth_redirect),
                                       TEST(rejects_redirect_to_other_protocol),
                                       TEST(rejects_oversized_content_length),
                                       TEST(limits_size_of_chunked_body),
                                       TEST(rejects_truncated_body),
                                       TEST(returns_sink_error),
                                       TEST(keeps_error_body_out_of_sink),
                                       TEST(reports_retry_after),
                                       TEST(times_out),
                                       TEST(aborts_when_stopped),
                                       cmocka_unit_test(validates_url_and_headers)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
