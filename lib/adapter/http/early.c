/* Sends a response before the request body has been read completely, which libmicrohttpd cannot do.
 * Then reads and discards the rest of the body, because closing a socket with unread data resets
 * the connection and the client could lose the response (RFC 9112, section 9.6).
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/guard.h"

#include <errno.h>
#include <gnutls/gnutls.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

enum { SEND_MS = 5000, PIECE = 65536, POLL_MS = 250 };
/* Every client may send this much, for this long. Beyond that, it must keep a minimum rate. */
enum { GRACE_BYTES = 16 << 20, GRACE_MS = 15000 };
enum { IDLE_MS = 5000, WINDOW_MS = 10000, WINDOW_BYTES = 512 * 1024, CLOSING_MS = 1000 };

static int socket_of(const struct http_call *c)
{
    const union MHD_ConnectionInfo *i =
        MHD_get_connection_info(c->connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    return i == NULL ? -1 : i->connect_fd;
}

static gnutls_session_t session_of(const struct http_call *c)
{
    const union MHD_ConnectionInfo *i =
        MHD_get_connection_info(c->connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    return i == NULL ? NULL : i->tls_session;
}

/* Returns the number of bytes sent, 0 if the caller should try again, or -1 on a fatal error. */
static ssize_t send_some(int fd, gnutls_session_t tls, const uint8_t *p, size_t n)
{
    if (tls != NULL) {
        const ssize_t sent = gnutls_record_send(tls, p, n);
        return sent == GNUTLS_E_AGAIN || sent == GNUTLS_E_INTERRUPTED ? 0 : sent < 0 ? -1 : sent;
    }
    const ssize_t sent = send(fd, p, n, MSG_NOSIGNAL);
    return sent < 0 && (errno == EAGAIN || errno == EINTR) ? 0 : sent;
}

static void send_all(const struct http_call *c, struct cs_bytes b)
{
    const int fd = socket_of(c);
    gnutls_session_t tls = session_of(c);
    const int64_t until = cs_monotonic_ms() + SEND_MS;
    for (size_t at = 0; at < b.len;) {
        struct pollfd p = {.fd = fd, .events = POLLOUT};
        const ssize_t n = send_some(fd, tls, b.ptr + at, b.len - at);
        const int64_t left = until - cs_monotonic_ms();
        if (n < 0 || left <= 0)
            return;
        at += (size_t)n;
        if (n == 0 && poll(&p, 1, (int)left) < 0 && errno != EINTR)
            return;
    }
}

void http_send_early(struct http_call *c)
{
    CS_AUTO_BUF out = CS_BUF_INIT(1 << 20);
    enum cs_rc rc = cs_buf_addf(&out, NULL,
                                "HTTP/1.1 %u %s\r\nConnection: close\r\nContent-Length: %zu\r\n"
                                "Content-Type: %s\r\n",
                                c->status, MHD_get_reason_phrase_for(c->status), c->early.body.len,
                                c->early.content_type);
    for (size_t i = 0; i < c->n_headers && rc == CS_OK; i++)
        rc = cs_buf_addf(&out, NULL, "%s: %s\r\n", c->headers[i].name, c->headers[i].value);
    if (rc == CS_OK)
        rc = cs_buf_add_str(&out, "\r\n", NULL);
    if (rc == CS_OK)
        rc = cs_buf_add(&out, c->early.body.ptr, c->early.body.len, NULL);
    if (rc == CS_OK)
        send_all(c, cs_buf_view(&out));
    c->linger = true;
}

/* The state of discarding the remaining body of a client that already has its response. */
struct lingering {
    const struct http_server *server;
    bool to_the_end; /* may read up to the server's largest body size */
    int64_t began_ms;
    int64_t window_ms; /* start of the current rate window */
    int64_t last_read_ms;
    uint64_t in_window;
    uint64_t dropped;
};

/* Returns false if the client is idle, too slow, or has sent more than the limit. */
static bool should_keep_reading(struct lingering *l)
{
    const int64_t now = cs_monotonic_ms();
    const uint64_t limit = l->server->largest_body;
    if (now - l->last_read_ms >= IDLE_MS ||
        (atomic_load(&l->server->closing) && now - l->began_ms >= CLOSING_MS))
        return false;
    if (l->dropped < GRACE_BYTES && now - l->began_ms < GRACE_MS)
        return true;
    if (!l->to_the_end || l->dropped >= limit)
        return false;
    if (now - l->window_ms < WINDOW_MS)
        return true;
    const bool enough = l->in_window >= WINDOW_BYTES || !CS_GUARD("http-slow-sender");
    l->window_ms = now;
    l->in_window = 0;
    return enough;
}

static void discard_body(int fd, struct lingering *l)
{
    uint8_t piece[PIECE];
    while (should_keep_reading(l)) {
        struct pollfd p = {.fd = fd, .events = POLLIN};
        const int ready = poll(&p, 1, POLL_MS);
        const ssize_t n = ready > 0 ? recv(fd, piece, sizeof(piece), MSG_DONTWAIT) : -1;
        if (n == 0 || (n < 0 && ready > 0 && errno != EAGAIN && errno != EINTR))
            return;
        if (n < 0)
            continue;
        l->last_read_ms = cs_monotonic_ms();
        l->dropped += (uint64_t)n;
        l->in_window += (uint64_t)n;
    }
}

void http_linger(const struct http_call *c)
{
    struct http_server *s = c->server;
    const int64_t now = cs_monotonic_ms();
    const int fd = socket_of(c);
    struct lingering l = {.server = s, .began_ms = now, .window_ms = now, .last_read_ms = now};
    if (fd < 0)
        return;
    l.to_the_end = atomic_fetch_add(&s->lingering, 1) < s->most_lingering;
    discard_body(fd, &l);
    atomic_fetch_sub(&s->lingering, 1);
}
