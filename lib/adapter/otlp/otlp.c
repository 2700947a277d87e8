/* Queues finished spans in a bounded ring, from which one thread posts them in batches; see otlp.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/otlp/otlp.h"

#include "adapter/curl/tls.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/trace.h"

#include <curl/curl.h>
#include <pthread.h>
#include <string.h>

enum {
    QUEUE = 2048,
    BATCH = 256,
    FAILURE = 48,
    TIMEOUT_MS = 2000,
    MAX_BODY = 1 << 20,
    ANSWER = 300
};

enum { OTLP_SENT, OTLP_DROPPED };

struct cs_metric cs_otlp_metrics[] = {
    [OTLP_SENT] =
        {"cs_trace_spans_total", CS_COUNTER, {NULL}, "Spans that the collector took.", NULL},
    [OTLP_DROPPED] = {"cs_trace_spans_dropped_total",
                      CS_COUNTER,
                      {NULL},
                      "Spans that were forgotten: the collector was away or too slow.",
                      NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};

struct queued_span {
    struct cs_span span;
    char failure[FAILURE];
};

struct cs_otlp {
    CURL *curl;
    struct curl_slist *headers;
    char *url;
    char *service;
    char *instance;
    bool failing; /* the last POST failed, and this has been logged */
    pthread_t thread;
    bool running;
    pthread_mutex_t lock; /* guards everything below */
    pthread_cond_t wake;
    struct queued_span queue[QUEUE]; /* a ring buffer */
    size_t first;
    size_t n;
    bool stop;
};

/* --- queuing, from any thread ----------------------------------------------------------------- */

static void enqueue_span(void *ctx, const struct cs_span *s, const char *failure)
{
    struct cs_otlp *o = ctx;
    pthread_mutex_lock(&o->lock);
    const bool room = o->n < QUEUE;
    if (room) {
        struct queued_span *e = &o->queue[(o->first + o->n++) % QUEUE];
        e->span = *s;
        cs_ignore(cs_strf(e->failure, FAILURE, NULL, "%.47s", failure == NULL ? "" : failure),
                  "it is cut");
        pthread_cond_signal(&o->wake);
    }
    pthread_mutex_unlock(&o->lock);
    if (!room)
        cs_metric_add(&cs_otlp_metrics[OTLP_DROPPED], CS_NO_LABEL, 1);
}

/* --- encoding the request --------------------------------------------------------------------- */

static enum cs_rc add_text(struct cs_buf *out, const char *text, struct cs_err *err)
{
    CS_TRY(cs_buf_addf(out, err, "\""));
    for (; *text != '\0'; text++) {
        const unsigned char c = (unsigned char)*text;
        if (c == '"' || c == '\\' || c < 0x20)
            CS_TRY(cs_buf_addf(out, err, "\\u%04x", c));
        else
            CS_TRY(cs_buf_add(out, text, 1, err));
    }
    return cs_buf_addf(out, err, "\"");
}

static enum cs_rc add_attribute(struct cs_buf *out, bool *first, const char *key, const char *value,
                                struct cs_err *err)
{
    if (value[0] == '\0')
        return CS_OK;
    CS_TRY(cs_buf_addf(out, err, "%s{\"key\":\"%s\",\"value\":{\"stringValue\":", *first ? "" : ",",
                       key));
    *first = false;
    CS_TRY(add_text(out, value, err));
    return cs_buf_addf(out, err, "}}");
}

static enum cs_rc add_span(struct cs_buf *out, const struct queued_span *e, struct cs_err *err)
{
    const struct cs_span *s = &e->span;
    bool first = true;
    CS_TRY(cs_buf_addf(
        out, err,
        "{\"traceId\":\"%s\",\"spanId\":\"%s\",\"parentSpanId\":\"%s\",\"kind\":%d,"
        "\"startTimeUnixNano\":\"%lld000\",\"endTimeUnixNano\":\"%lld000\",\"name\":",
        s->trace, s->id, s->parent, (int)s->kind, (long long)s->began_us, (long long)s->ended_us));
    CS_TRY(add_text(out, s->name, err));
    CS_TRY(cs_buf_addf(out, err, ",\"attributes\":["));
    CS_TRY(add_attribute(out, &first, "countersign.signing_request", s->about, err));
    CS_TRY(add_attribute(out, &first, "error.type", e->failure, err));
    if (s->number >= 0)
        CS_TRY(cs_buf_addf(out, err,
                           "%s{\"key\":\"countersign.number\",\"value\":{\"intValue\":\"%lld\"}}",
                           first ? "" : ",", (long long)s->number));
    return cs_buf_addf(out, err, "],\"status\":{%s}}", e->failure[0] == '\0' ? "" : "\"code\":2");
}

static enum cs_rc write_request(const struct cs_otlp *o, const struct queued_span *batch, size_t n,
                                struct cs_buf *out, struct cs_err *err)
{
    bool first = true;
    CS_TRY(cs_buf_addf(out, err, "{\"resourceSpans\":[{\"resource\":{\"attributes\":["));
    CS_TRY(add_attribute(out, &first, "service.name", o->service, err));
    CS_TRY(add_attribute(out, &first, "service.instance.id", o->instance, err));
    CS_TRY(cs_buf_addf(out, err,
                       "]},\"scopeSpans\":[{\"scope\":{\"name\":\"countersign\"},\"spans\":["));
    for (size_t i = 0; i < n; i++) {
        if (i > 0)
            CS_TRY(cs_buf_addf(out, err, ","));
        CS_TRY(add_span(out, &batch[i], err));
    }
    return cs_buf_addf(out, err, "]}]}]}");
}

/* --- the exporter thread ---------------------------------------------------------------------- */

/* Keeps the start of the response for the service log, and discards the rest. */
static size_t keep_head(char *data, size_t size, size_t n, void *ctx)
{
    struct cs_buf *head = ctx;
    const size_t room = head->max - head->len;
    cs_ignore(cs_buf_add(head, data, size * n < room ? size * n : room, NULL), "only for the log");
    return size * n;
}

/* Returns true if the collector responded with 2xx. Logs only the first of consecutive failures. */
static bool post(struct cs_otlp *o, const struct cs_buf *body)
{
    char problem[CURL_ERROR_SIZE] = "";
    long status = 0;
    CS_AUTO_BUF head = CS_BUF_INIT(ANSWER);
    curl_easy_setopt(o->curl, CURLOPT_ERRORBUFFER, problem);
    curl_easy_setopt(o->curl, CURLOPT_WRITEDATA, &head);
    curl_easy_setopt(o->curl, CURLOPT_POSTFIELDSIZE, (long)body->len);
    curl_easy_setopt(o->curl, CURLOPT_POSTFIELDS, (const char *)body->ptr);
    const CURLcode c = curl_easy_perform(o->curl);
    curl_easy_getinfo(o->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_setopt(o->curl, CURLOPT_ERRORBUFFER, NULL);
    const bool accepted = c == CURLE_OK && status >= 200 && status < 300;
    if (!accepted && !o->failing)
        cs_log_warn("trace.away", CS_KS("url", o->url), CS_KI("status", status),
                    CS_KS("msg", c == CURLE_OK ? cs_buf_cstr(&head) : problem));
    if (accepted && o->failing)
        cs_log_info("trace.back", CS_KS("url", o->url));
    o->failing = !accepted;
    return accepted;
}

static void send_batch(struct cs_otlp *o, const struct queued_span *batch, size_t n)
{
    CS_AUTO_BUF body = CS_BUF_INIT(MAX_BODY);
    const bool accepted = write_request(o, batch, n, &body, NULL) == CS_OK && post(o, &body);
    cs_metric_add(&cs_otlp_metrics[accepted ? OTLP_SENT : OTLP_DROPPED], CS_NO_LABEL, (int64_t)n);
}

static void *run(void *arg)
{
    struct cs_otlp *o = arg;
    static struct queued_span batch[BATCH]; /* static is safe: there is only one exporter thread */
    for (;;) {
        size_t n = 0;
        pthread_mutex_lock(&o->lock);
        while (o->n == 0 && !o->stop)
            pthread_cond_wait(&o->wake, &o->lock);
        for (; o->n > 0 && n < BATCH; o->n--) {
            batch[n++] = o->queue[o->first];
            o->first = (o->first + 1) % QUEUE;
        }
        const bool last = o->stop && (n == 0 || o->failing);
        pthread_mutex_unlock(&o->lock);
        if (n > 0)
            send_batch(o, batch, n);
        if (last)
            return NULL;
    }
}

static enum cs_rc set_up(struct cs_otlp *o, const struct cs_otlp_options *options,
                         struct cs_err *err)
{
    o->headers = curl_slist_append(NULL, "Content-Type: application/json");
    CURLcode c = curl_easy_setopt(o->curl, CURLOPT_URL, o->url);
    if (c == CURLE_OK)
        c = curl_easy_setopt(o->curl, CURLOPT_PROTOCOLS_STR, "http,https");
    if (c == CURLE_OK)
        c = curl_easy_setopt(o->curl, CURLOPT_NOSIGNAL, 1L);
    if (c == CURLE_OK)
        c = curl_easy_setopt(o->curl, CURLOPT_TIMEOUT_MS, (long)TIMEOUT_MS);
    if (c == CURLE_OK)
        c = curl_easy_setopt(o->curl, CURLOPT_HTTPHEADER, o->headers);
    if (c == CURLE_OK)
        c = curl_easy_setopt(o->curl, CURLOPT_WRITEFUNCTION, keep_head);
    cs_curl_tls(o->curl, &(const struct cs_tls){.ca_file = options->ca_file}, true);
    return c == CURLE_OK && o->headers != NULL
               ? CS_OK
               : cs_err_set(err, CS_INVALID, "trace.url: %s", curl_easy_strerror(c));
}

enum cs_rc cs_otlp_start(const struct cs_otlp_options *options, struct cs_otlp **out,
                         struct cs_err *err)
{
    if (!cs_str_starts(options->url, "http://") && !cs_str_starts(options->url, "https://"))
        return cs_err_code(err, CS_INVALID, "trace.url",
                           "trace.url: '%.200s' is no http(s) URL, such as "
                           "http://collector:4318/v1/traces",
                           options->url);
    if (CS_GUARD("trace-plain") && !options->allow_plain &&
        !cs_str_starts(options->url, "https://") && !cs_url_local(options->url))
        return cs_err_code(err, CS_INVALID, "trace.plain",
                           "trace.url: %.200s would be sent spans without TLS: write https://, or "
                           "set trace.allow_plain (others could see which requests there are)",
                           options->url);
    struct cs_otlp *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    curl_global_init(CURL_GLOBAL_DEFAULT);
    pthread_mutex_init(&o->lock, NULL);
    pthread_cond_init(&o->wake, NULL);
    o->url = cs_strdup(options->url);
    o->service = cs_strdup(options->service);
    o->instance = cs_strdup(options->instance == NULL ? "" : options->instance);
    o->curl = curl_easy_init();
    enum cs_rc rc = CS_NOMEM;
    if (o->url != NULL && o->service != NULL && o->instance != NULL && o->curl != NULL)
        rc = set_up(o, options, err);
    if (rc == CS_OK && pthread_create(&o->thread, NULL, run, o) != 0)
        rc = cs_err_set(err, CS_NOMEM, "no thread for traces");
    if (rc != CS_OK) {
        cs_otlp_stop(o);
        return rc;
    }
    o->running = true;
    cs_trace_to(enqueue_span, o);
    *out = o;
    return CS_OK;
}

void cs_otlp_stop(struct cs_otlp *o)
{
    if (o == NULL)
        return;
    cs_trace_to(NULL, NULL);
    pthread_mutex_lock(&o->lock);
    o->stop = true;
    pthread_cond_signal(&o->wake);
    pthread_mutex_unlock(&o->lock);
    if (o->running)
        pthread_join(o->thread, NULL);
    if (o->curl != NULL)
        curl_easy_cleanup(o->curl);
    curl_slist_free_all(o->headers);
    pthread_mutex_destroy(&o->lock);
    pthread_cond_destroy(&o->wake);
    cs_free(o->url);
    cs_free(o->service);
    cs_free(o->instance);
    cs_free(o);
}
