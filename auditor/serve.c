/* HTTP for readers of the log; see serve.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "serve.h"

#include "adapter/http/tls.h"
#include "base/guard.h"
#include "base/listen_address.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"

#include <fcntl.h>
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { IDLE_S = 30, CONNECTIONS = 256, PER_ADDRESS = 64, THREADS = 2, PLACES_MAX = 16 << 20 };

struct serve {
    struct MHD_Daemon *mhd;
    struct http_tls *tls; /* NULL: plain */
    const struct store *store;
    const struct final_states *finals;
    const struct key_index *places;
    char directory[256];
};

/* What a path names, and how long it may be kept. */
struct resource {
    const char *type;
    const char *cache;
};
static const struct resource mutable_text = {"text/plain; charset=utf-8", "public, max-age=1"};
static const struct resource immutable = {"application/octet-stream",
                                          "public, max-age=31536000, immutable"};

static bool is_bundle(const char *name)
{
    return cs_str_starts(name, "bundles/") && strlen(name) == 8 + 64 &&
           strspn(name + 8, "0123456789abcdef") == 64;
}

/* Nothing else is a resource: no other file of the directory can be named. A tile that the
 * published checkpoint does not cover may still change after a crash, so it is not there yet. */
static const struct resource *find(const struct serve *s, const char *name)
{
    struct cs_tlog_tile t;
    if (strcmp(name, "checkpoint") == 0 || strcmp(name, "checkpoint.cosigned") == 0)
        return &mutable_text;
    if (is_bundle(name))
        return &immutable;
    if (cs_tlog_path_parse(name, &t, NULL) == CS_OK &&
        (!CS_GUARD("audit-serve-published") || cs_tlog_covered(&t, store_published(s->store))))
        return &immutable;
    return NULL;
}

static enum MHD_Result answer_text(struct MHD_Connection *c, unsigned status, const char *text)
{
    union {
        const char *in;
        void *out;
    } u = {.in = text};
    struct MHD_Response *r =
        MHD_create_response_from_buffer(strlen(text), u.out, MHD_RESPMEM_MUST_COPY);
    MHD_add_response_header(r, "Content-Type", "text/plain; charset=utf-8");
    MHD_add_response_header(r, "Cache-Control", "no-store");
    if (status == MHD_HTTP_METHOD_NOT_ALLOWED)
        MHD_add_response_header(r, "Allow", "GET, HEAD");
    const enum MHD_Result rc = MHD_queue_response(c, status, r);
    MHD_destroy_response(r);
    return rc;
}

static enum MHD_Result answer_file(const struct serve *s, struct MHD_Connection *c,
                                   const char *name, const struct resource *what)
{
    char path[FILES_PATH];
    struct stat st;
    const int fd = cs_strf(path, sizeof(path), NULL, "%s/%s", s->directory, name) == CS_OK
                       ? open(path, O_RDONLY | O_CLOEXEC)
                       : -1;
    if (fd < 0 || fstat(fd, &st) != 0 || !S_ISREG(st.st_mode)) {
        if (fd >= 0)
            close(fd);
        return answer_text(c, MHD_HTTP_NOT_FOUND, "not found\n");
    }
    struct MHD_Response *r = MHD_create_response_from_fd64((uint64_t)st.st_size, fd);
    MHD_add_response_header(r, "Content-Type", what->type);
    MHD_add_response_header(r, "Cache-Control", what->cache);
    MHD_add_response_header(r, "X-Content-Type-Options", "nosniff");
    MHD_add_response_header(r, "Access-Control-Allow-Origin", "*");
    const enum MHD_Result rc = MHD_queue_response(c, MHD_HTTP_OK, r);
    MHD_destroy_response(r);
    return rc;
}

/* Where the end of a request is: the index of its leaf, once a checkpoint covers it. */
static enum MHD_Result answer_final(const struct serve *s, struct MHD_Connection *c,
                                    const char *request)
{
    uint64_t leaf = 0;
    char text[32];
    if (!final_states_find(s->finals, request, &leaf) || leaf >= store_published(s->store))
        return answer_text(c, MHD_HTTP_NOT_FOUND, "not found\n");
    snprintf(text, sizeof(text), "%llu\n", (unsigned long long)leaf);
    return answer_text(c, MHD_HTTP_OK, text);
}

/* Where the records of a key may be; the index covers no more than the published checkpoint. */
static enum MHD_Result answer_places(const struct serve *s, struct MHD_Connection *c,
                                     const char *key)
{
    struct cs_err err = {0};
    CS_AUTO_BUF text = CS_BUF_INIT(PLACES_MAX);
    if (s->places == NULL || key_index_find(s->places, key, &text, &err) != CS_OK ||
        cs_buf_cstr(&text) == NULL)
        return answer_text(c, MHD_HTTP_NOT_FOUND, "not found\n");
    return answer_text(c, MHD_HTTP_OK, cs_buf_cstr(&text));
}

static enum MHD_Result respond(void *cls, struct MHD_Connection *c, const char *url,
                               const char *method, const char *version, const char *data,
                               size_t *data_size, void **con)
{
    const struct serve *s = cls;
    (void)version;
    (void)data;
    (void)con;
    if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
        *data_size = 0;
        return answer_text(c, MHD_HTTP_METHOD_NOT_ALLOWED, "the audit log is read-only\n");
    }
    const char *name = url[0] == '/' ? url + 1 : url;
    if (cs_str_starts(name, "finals/"))
        return answer_final(s, c, name + 7);
    if (cs_str_starts(name, "places/"))
        return answer_places(s, c, name + 7);
    const struct resource *what = find(s, name);
    if (what == NULL)
        return answer_text(c, MHD_HTTP_NOT_FOUND, "not found\n");
    return answer_file(s, c, name, what);
}

enum cs_rc serve_start(const struct serve_options *o, struct serve **out, struct cs_err *err)
{
    struct cs_listen_address addr;
    CS_TRY(cs_listen_address_parse("log.listen", o->listen, &addr, err));
    if (addr.port == 0)
        return CS_OK;
    struct serve *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = s;
    s->store = o->store;
    s->finals = o->finals;
    s->places = o->places;
    CS_TRY(cs_strf(s->directory, sizeof(s->directory), err, "%s", o->directory));
    struct MHD_OptionItem items[HTTP_TLS_ITEMS];
    if (http_tls_wanted(&o->tls))
        CS_TRY(http_tls_open(&o->tls, &s->tls, err));
    http_tls_items(s->tls, items);
    s->mhd = MHD_start_daemon(
        MHD_USE_EPOLL_INTERNAL_THREAD | (s->tls != NULL ? MHD_USE_TLS : 0U) |
            (addr.is_v6 ? MHD_USE_DUAL_STACK : 0U),
        0, NULL, NULL, respond, s, MHD_OPTION_SOCK_ADDR, &addr.socket.any,
        MHD_OPTION_THREAD_POOL_SIZE, (unsigned)THREADS, MHD_OPTION_CONNECTION_TIMEOUT,
        (unsigned)IDLE_S, MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS,
        MHD_OPTION_PER_IP_CONNECTION_LIMIT, (unsigned)PER_ADDRESS, MHD_OPTION_NOTIFY_CONNECTION,
        http_tls_connection, s->tls, MHD_OPTION_ARRAY, items, MHD_OPTION_END);
    if (s->mhd == NULL)
        return cs_err_set(
            err, CS_RETRY,
            "log.listen: cannot listen on %s; check whether the port is already in use", o->listen);
    return CS_OK;
}

void serve_stop(struct serve *s)
{
    if (s == NULL)
        return;
    if (s->mhd != NULL)
        MHD_stop_daemon(s->mhd);
    http_tls_close(s->tls);
    cs_free(s);
}
