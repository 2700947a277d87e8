/* Replies; see http.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/mem.h"

#include <unistd.h>

void http_reply_header(struct http_call *c, const char *name, const char *value)
{
    if (c->n_headers == HTTP_MAX_HEADERS)
        return;
    c->headers[c->n_headers].name = cs_arena_strdup(c->arena, name);
    c->headers[c->n_headers].value = cs_arena_strdup(c->arena, value);
    if (c->headers[c->n_headers].name != NULL && c->headers[c->n_headers].value != NULL)
        c->n_headers++;
}

static void give(struct http_call *c, unsigned status, const char *content_type, uint64_t length,
                 struct MHD_Response *response)
{
    if (c->response != NULL || response == NULL) {
        if (response != NULL)
            MHD_destroy_response(response);
        return;
    }
    if (content_type != NULL && content_type[0] != '\0')
        MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, content_type);
    for (size_t i = 0; i < c->n_headers; i++)
        MHD_add_response_header(response, c->headers[i].name, c->headers[i].value);
    c->status = status;
    c->length = length;
    c->response = response;
}

void http_reply(struct http_call *c, unsigned status, const char *content_type,
                struct cs_bytes body)
{
    union {
        const void *in;
        void *out; /* copied, never written */
    } u = {.in = body.ptr};
    if (c->receiving && c->response == NULL) {
        const void *copy = cs_arena_memdup(c->arena, body.ptr, body.len);
        c->early.content_type = cs_arena_strdup(c->arena, content_type);
        c->early.body = cs_bytes(copy, copy == NULL ? 0 : body.len);
    }
    give(c, status, content_type, body.len,
         MHD_create_response_from_buffer(body.len, u.out, MHD_RESPMEM_MUST_COPY));
}

void http_reply_file(struct http_call *c, unsigned status, const char *content_type, int fd,
                     uint64_t offset, uint64_t length)
{
    struct MHD_Response *r = MHD_create_response_from_fd_at_offset64(length, fd, offset);
    if (r == NULL)
        close(fd);
    give(c, status, content_type, length, r);
}

static ssize_t read_from_reader(void *ctx, uint64_t at, char *out, size_t max)
{
    const struct http_reader *reader = ctx;
    const size_t n = reader->read(reader->ctx, out, max);
    (void)at;
    return n > 0 ? (ssize_t)n : MHD_CONTENT_READER_END_WITH_ERROR;
}

static void close_reader(void *ctx)
{
    struct http_reader *reader = ctx;
    reader->close(reader->ctx);
    cs_free(reader);
}

void http_reply_reader(struct http_call *c, unsigned status, const char *content_type,
                       struct http_reader reader, uint64_t length)
{
    enum { BLOCK = 256 * 1024 };
    struct MHD_Response *r = NULL;
    struct http_reader *copy = cs_calloc(1, sizeof(*copy)); /* may outlive the call's arena */
    if (copy != NULL) {
        *copy = reader;
        r = MHD_create_response_from_callback(length, BLOCK, read_from_reader, copy, close_reader);
    }
    if (r == NULL) {
        reader.close(reader.ctx);
        cs_free(copy);
    }
    give(c, status, content_type, length, r);
}

struct streaming {
    http_stream *more;
    void *ctx;
};

static ssize_t read_stream(void *ctx, uint64_t at, char *out, size_t room)
{
    const struct streaming *s = ctx;
    const size_t n = s->more(s->ctx, out, room);
    (void)at;
    return n > 0 ? (ssize_t)n : MHD_CONTENT_READER_END_OF_STREAM;
}

void http_reply_stream(struct http_call *c, const char *content_type, http_stream *more, void *ctx)
{
    enum { BLOCK = 4096 };
    struct streaming *s = cs_arena_alloc(c->arena, sizeof(*s));
    if (s == NULL)
        return;
    *s = (struct streaming){.more = more, .ctx = ctx};
    give(c, 200, content_type, 0,
         MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK, read_stream, s, NULL));
}

bool http_replied(const struct http_call *c)
{
    return c->response != NULL;
}

unsigned http_status(const struct http_call *c)
{
    return c->status;
}

enum MHD_Result http_queue(struct http_call *c)
{
    if (atomic_load(&c->server->closing)) /* the next call goes to another server */
        MHD_add_response_header(c->response, MHD_HTTP_HEADER_CONNECTION, "close");
    const enum MHD_Result ok = MHD_queue_response(c->connection, c->status, c->response);
    MHD_destroy_response(c->response);
    c->queued = true;
    return ok;
}
