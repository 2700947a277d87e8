/* Keeps many hash requests in flight over persistent connections, for bench/run end-to-end and
 * fairness.
 * SPDX-License-Identifier: Apache-2.0 */

/* Usage: bench-load URL TOKEN-FILE BODY IN-FLIGHT SECONDS. BODY is the JSON of one request, in
 * which the word HASH is replaced by 32 random bytes in Base64. The program prints one JSON
 * object with the number of signatures, the elapsed time, the latencies and the counts of other
 * responses. */
#include "base/file.h"

#include <curl/curl.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>

enum { MAX_IN_FLIGHT = 1024, MAX_BODY = 2048, MAX_SAMPLES = 1 << 20, TOKEN = 512 };

struct slot {
    CURL *curl;
    char body[MAX_BODY];
    double began;
};

struct load {
    CURLM *multi;
    int epoll;
    struct curl_slist *headers;
    const char *url;
    const char *template; /* request body with the HASH placeholder */
    struct slot slots[MAX_IN_FLIGHT];
    double *samples; /* latency of each signed request, in ms */
    size_t signed_;
    size_t retried; /* responses with status 429 or 503 */
    size_t failed;
    long last_bad; /* HTTP status of the last failure, or 0 */
};

static double now_s(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static size_t discard(char *ptr, size_t size, size_t n, void *ctx)
{
    (void)ptr;
    (void)ctx;
    return size * n;
}

static void make_body(struct load *l, struct slot *s)
{
    unsigned char hash[32];
    unsigned char text[64];
    const char *at = strstr(l->template, "HASH");
    RAND_bytes(hash, sizeof(hash));
    EVP_EncodeBlock(text, hash, sizeof(hash));
    snprintf(s->body, sizeof(s->body), "%.*s%s%s", (int)(at - l->template), l->template,
             (const char *)text, at + strlen("HASH"));
}

static void start_request(struct load *l, struct slot *s)
{
    make_body(l, s);
    s->began = now_s();
    curl_easy_setopt(s->curl, CURLOPT_POSTFIELDS, s->body);
    curl_multi_add_handle(l->multi, s->curl);
}

static bool set_up(struct load *l, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        struct slot *s = &l->slots[i];
        s->curl = curl_easy_init();
        if (s->curl == NULL)
            return false;
        curl_easy_setopt(s->curl, CURLOPT_URL, l->url);
        curl_easy_setopt(s->curl, CURLOPT_HTTPHEADER, l->headers);
        curl_easy_setopt(s->curl, CURLOPT_WRITEFUNCTION, discard);
        curl_easy_setopt(s->curl, CURLOPT_PRIVATE, (void *)s);
        curl_easy_setopt(s->curl, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(s->curl, CURLOPT_PROXY, "");
    }
    return true;
}

static void count_response(struct load *l, const struct slot *s, CURLcode code)
{
    long status = 0;
    curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, &status);
    if (code == CURLE_OK && status == 200 && l->signed_ < MAX_SAMPLES) {
        l->samples[l->signed_++] = (now_s() - s->began) * 1000;
    } else if (code == CURLE_OK && (status == 503 || status == 429)) {
        l->retried++;
    } else {
        l->failed++;
        l->last_bad = status;
    }
}

/* Registers curl's sockets with epoll. The load generator shares its processors with the system
 * under test, so it must not scan idle connections. */
static int on_socket(CURL *curl, curl_socket_t fd, int what, void *load, void *of_socket)
{
    const struct load *l = load;
    struct epoll_event e = {.events = ((what & CURL_POLL_IN) != 0 ? EPOLLIN : 0U) |
                                      ((what & CURL_POLL_OUT) != 0 ? EPOLLOUT : 0U),
                            .data.fd = fd};
    (void)curl;
    (void)of_socket;
    if (what == CURL_POLL_REMOVE)
        epoll_ctl(l->epoll, EPOLL_CTL_DEL, fd, NULL);
    else if (epoll_ctl(l->epoll, EPOLL_CTL_ADD, fd, &e) != 0)
        epoll_ctl(l->epoll, EPOLL_CTL_MOD, fd, &e);
    return 0;
}

static void step(struct load *l, int *running)
{
    static struct epoll_event ready[MAX_IN_FLIGHT];
    long ms = 0;
    curl_multi_timeout(l->multi, &ms);
    const int n = epoll_wait(l->epoll, ready, MAX_IN_FLIGHT, ms < 0 ? 1000 : (int)ms);
    for (int i = 0; i < n; i++)
        curl_multi_socket_action(l->multi, ready[i].data.fd, 0, running);
    if (n <= 0)
        curl_multi_socket_action(l->multi, CURL_SOCKET_TIMEOUT, 0, running);
}

/* Starts a new request for each response until the time 'end', then waits for the rest. */
static void run(struct load *l, double end)
{
    int running = 1;
    while (running > 0) {
        int left = 0;
        const CURLMsg *m;
        step(l, &running);
        while ((m = curl_multi_info_read(l->multi, &left)) != NULL) {
            struct slot *s = NULL;
            CURL *curl = m->easy_handle;
            const CURLcode code = m->data.result;
            curl_easy_getinfo(curl, CURLINFO_PRIVATE, (char **)&s);
            count_response(l, s, code);
            curl_multi_remove_handle(l->multi, curl);
            if (now_s() < end) {
                start_request(l, s);
                running++;
            }
        }
    }
}

static int by_size(const void *a, const void *b)
{
    const double x = *(const double *)a;
    const double y = *(const double *)b;
    return (x > y) - (x < y);
}

static double at(const struct load *l, size_t percent)
{
    return l->signed_ == 0 ? 0 : l->samples[(l->signed_ - 1) * percent / 100];
}

static bool authorize(struct load *l, const char *token_file)
{
    char line[TOKEN + 64];
    CS_AUTO_BUF token = CS_BUF_INIT(TOKEN);
    struct cs_err err = {0};
    if (cs_file_read(token_file, &token, &err) != CS_OK) {
        fprintf(stderr, "bench-load: %s\n", err.msg);
        return false;
    }
    snprintf(line, sizeof(line), "Authorization: Bearer %.*s",
             (int)strcspn(cs_buf_cstr(&token), "\r\n"), cs_buf_cstr(&token));
    l->headers = curl_slist_append(NULL, line);
    l->headers = curl_slist_append(l->headers, "Content-Type: application/json");
    return l->headers != NULL;
}

int main(int argc, char **argv)
{
    static struct load l;
    if (argc != 6 || strstr(argv[3], "HASH") == NULL || strlen(argv[3]) > MAX_BODY - 64) {
        fputs("usage: bench-load URL TOKEN-FILE BODY IN-FLIGHT SECONDS\n", stderr);
        return 64;
    }
    const size_t n = strtoul(argv[4], NULL, 10);
    const double seconds = strtod(argv[5], NULL);
    l.url = argv[1];
    l.template = argv[3];
    l.samples = calloc(MAX_SAMPLES, sizeof(*l.samples));
    curl_global_init(CURL_GLOBAL_DEFAULT);
    l.multi = curl_multi_init();
    if (l.samples == NULL || l.multi == NULL || n == 0 || n > MAX_IN_FLIGHT ||
        !authorize(&l, argv[2]) || !set_up(&l, n))
        return 1;
    curl_multi_setopt(l.multi, CURLMOPT_MAXCONNECTS, (long)n);
    l.epoll = epoll_create1(EPOLL_CLOEXEC);
    curl_multi_setopt(l.multi, CURLMOPT_SOCKETFUNCTION, on_socket);
    curl_multi_setopt(l.multi, CURLMOPT_SOCKETDATA, (void *)&l);
    const double began = now_s();
    for (size_t i = 0; i < n; i++)
        start_request(&l, &l.slots[i]);
    run(&l, began + seconds);
    const double took = now_s() - began;
    qsort(l.samples, l.signed_, sizeof(*l.samples), by_size);
    printf("{\"signed\":%zu,\"seconds\":%.3f,\"per_second\":%.1f,\"p50_ms\":%.2f,\"p95_ms\":%.2f,"
           "\"p99_ms\":%.2f,\"later\":%zu,\"failed\":%zu,\"last_bad\":%ld}\n",
           l.signed_, took, (double)l.signed_ / took, at(&l, 50), at(&l, 95), at(&l, 99), l.retried,
           l.failed, l.last_bad);
    for (size_t i = 0; i < n; i++)
        curl_easy_cleanup(l.slots[i].curl);
    curl_multi_cleanup(l.multi);
    curl_slist_free_all(l.headers);
    free(l.samples);
    return 0;
}
