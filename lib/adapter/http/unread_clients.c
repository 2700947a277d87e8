/* Counts the clients that have connected but have not sent anything that the server has read. A
 * server that is shutting down waits briefly for these clients.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"

/* The state of one connection. */
struct client {
    bool heard;
    void *tls; /* owned by http_tls_connection */
};

static void finish_handover(struct http_server *s)
{
    unsigned n = atomic_load(&s->handed_over);
    while (n > 0 && !atomic_compare_exchange_weak(&s->handed_over, &n, n - 1))
        continue;
}

static void mark_read(struct http_server *s, struct client *n)
{
    if (!n->heard)
        atomic_fetch_sub(&s->unheard, 1);
    n->heard = true;
}

static struct client *client_new(struct http_server *s)
{
    struct client *n = cs_calloc(1, sizeof(*n));
    if (n != NULL)
        atomic_fetch_add(&s->unheard, 1);
    finish_handover(s);
    return n;
}

/* Handles libmicrohttpd's notification that a connection opened or closed. If allocation fails,
 * the client is not counted and its TLS handshake is not set up. */
void http_newcomer(void *ctx, struct MHD_Connection *connection, void **state,
                   enum MHD_ConnectionNotificationCode code)
{
    struct http_server *s = ctx;
    const bool closed = code == MHD_CONNECTION_NOTIFY_CLOSED;
    struct client *n = closed ? *state : client_new(s);
    *state = closed ? NULL : n;
    if (n == NULL)
        return;
    http_tls_connection(s->tls, connection, &n->tls, code);
    if (closed) {
        mark_read(s, n);
        cs_free(n);
    }
}

void http_newcomer_heard(struct http_server *s, struct MHD_Connection *connection)
{
    const union MHD_ConnectionInfo *i =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
    if (i != NULL && i->socket_context != NULL)
        mark_read(s, i->socket_context);
}

void http_newcomer_add(struct http_server *s, int fd, const struct sockaddr *peer, socklen_t len)
{
    atomic_fetch_add(&s->handed_over, 1);
    if (MHD_add_connection(s->daemon, fd, peer, len) == MHD_YES)
        return;
    finish_handover(s);
    cs_log_warn("http.not_taken", CS_KI("port", s->port));
}

unsigned http_server_unheard(const struct http_server *s)
{
    if (!CS_GUARD("http-hear"))
        return 0;
    return atomic_load(&s->handed_over) + atomic_load(&s->unheard);
}
