/* An HTTP/1.1 server by libmicrohttpd: bodies stream through, handlers may block, nothing is
 * buffered whole. RFC 9110, RFC 9112. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/http/certificates.h"
#include "base/arena.h"
#include "base/buf.h"
#include "base/tls.h"

#include <stdbool.h>

struct http_call;
struct http_server;

/* What answers calls. Each call has a thread of its own while it lasts. Once a reply was given,
 * later callbacks but 'gone' do not come. */
struct http_service {
    void *ctx;
    /* The headers are in. May reply at once (413 before the body is read). */
    void (*begin)(void *ctx, struct http_call *c);
    /* A piece of the body. A reply given here (http_reply() only) is sent once the body has ended,
     * or soon: then the connection is closed without reading all of it. */
    void (*body)(void *ctx, struct http_call *c, struct cs_bytes piece);
    /* The body is complete: must reply. */
    void (*end)(void *ctx, struct http_call *c);
    /* Always last, also when the client went away: free what the call holds. */
    void (*gone)(void *ctx, struct http_call *c);
};

struct http_options {
    const char *listen; /* "127.0.0.1:8080", "[::1]:0" */
    unsigned connections;
    unsigned idle_timeout_s;
    uint64_t largest_body;       /* of a body that was refused, as much is read while it flows */
    struct http_tls_options tls; /* without: plain HTTP, offered to this machine itself only */
    enum cs_plain plain;         /* other machines without TLS: behind a proxy on one of them */
};

/* The service is borrowed. CS_INVALID for a bad address, for plain HTTP to other machines
 * ("http.plain") where 'plain' refuses that, and for TLS files that do not fit together
 * ("tls.files"), CS_RETRY when the port is taken. */
enum cs_rc http_server_start(const struct http_options *o, const struct http_service *s,
                             struct http_server **out, struct cs_err *err) CS_MUST_CHECK;
/* New connections are refused from now on; calls in hand are answered, and their connections end
 * with that. */
void http_server_quiesce(struct http_server *s);
void http_server_stop(struct http_server *s);
unsigned http_server_port(const struct http_server *s);
/* Calls that are being answered. */
unsigned http_server_active(const struct http_server *s);
/* Clients that are connected, and of whom nothing was read yet. */
unsigned http_server_unheard(const struct http_server *s);

/* Everything below belongs to the call's own thread. Text is borrowed from the call. */
const char *http_method(const struct http_call *c);
const char *http_path(const struct http_call *c); /* without the query, %XX decoded */
const char *http_header(const struct http_call *c, const char *name); /* NULL: not sent */
const char *http_query(const struct http_call *c, const char *name);  /* NULL: not sent */
/* All of them in their order, with commas between them, as one header would have it; NULL: none was
 * sent. */
const char *http_headers(const struct http_call *c, const char *name);
/* The address at the other end of the connection: the client, or a proxy before it. */
enum { HTTP_ADDRESS = 46 };
void http_peer(const struct http_call *c, char out[HTTP_ADDRESS]);
/* Content-Length; -1 when it was not sent. */
int64_t http_content_length(const struct http_call *c);
struct cs_arena *http_arena(struct http_call *c);
/* The service's own state of this call. */
void *http_state(const struct http_call *c);
void http_set_state(struct http_call *c, void *state);
bool http_replied(const struct http_call *c);
/* Of the reply; 0 before it. */
unsigned http_status(const struct http_call *c);
/* Bytes of its body. */
uint64_t http_length(const struct http_call *c);

/* Adds to the reply that follows. Copied. */
void http_reply_header(struct http_call *c, const char *name, const char *value);
/* The reply; bytes are copied. */
void http_reply(struct http_call *c, unsigned status, const char *content_type,
                struct cs_bytes body);
/* A body whose end nobody knows: 'more' writes up to 'room' bytes and says how many, 0 at the end.
 * It may wait for them, and must give some before the connection counts as idle. It runs until
 * 'gone'. */
typedef size_t http_stream(void *ctx, char *out, size_t room);
void http_reply_stream(struct http_call *c, const char *content_type, http_stream *more, void *ctx);
/* The source of a body of known length. 'read' waits for up to 'max' bytes and returns their
 * number, or 0 after an error, which closes the connection. 'close' is called exactly once. */
struct http_reader {
    void *ctx;
    size_t (*read)(void *ctx, char *out, size_t max);
    void (*close)(void *ctx);
};
/* Replies with 'length' bytes from 'reader'. */
void http_reply_reader(struct http_call *c, unsigned status, const char *content_type,
                       struct http_reader reader, uint64_t length);
/* Length bytes of a file from offset; the descriptor is taken. */
void http_reply_file(struct http_call *c, unsigned status, const char *content_type, int fd,
                     uint64_t offset, uint64_t length);
