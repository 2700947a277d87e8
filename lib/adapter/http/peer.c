/* Reports a call's peer address, its repeated headers and the length of its response; see http.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

void http_peer(const struct http_call *c, char out[HTTP_ADDRESS])
{
    const union MHD_ConnectionInfo *i =
        MHD_get_connection_info(c->connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
    const struct sockaddr *a = i == NULL ? NULL : i->client_addr;
    const void *from = NULL;
    if (a != NULL && a->sa_family == AF_INET)
        from = &((const struct sockaddr_in *)(const void *)a)->sin_addr;
    else if (a != NULL && a->sa_family == AF_INET6)
        from = &((const struct sockaddr_in6 *)(const void *)a)->sin6_addr;
    if (from == NULL || inet_ntop(a->sa_family, from, out, HTTP_ADDRESS) == NULL)
        out[0] = '\0';
}

struct joined {
    struct cs_arena *a;
    const char *name;
    const char *text;
};

static enum MHD_Result join(void *ctx, enum MHD_ValueKind kind, const char *name, const char *value)
{
    struct joined *j = ctx;
    (void)kind;
    if (strcasecmp(name, j->name) == 0 && value != NULL)
        j->text = j->text == NULL ? value : cs_arena_printf(j->a, "%s, %s", j->text, value);
    return MHD_YES;
}

const char *http_headers(const struct http_call *c, const char *name)
{
    struct joined j = {.a = c->arena, .name = name};
    MHD_get_connection_values(c->connection, MHD_HEADER_KIND, join, &j);
    return j.text;
}

uint64_t http_length(const struct http_call *c)
{
    return c->length;
}
