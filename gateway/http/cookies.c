/* Sets and reads cookies; see cookies.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cookies.h"

#include "base/str.h"

#include <string.h>

static bool uses_tls(const struct call *c)
{
    return cs_str_starts(c->g->public_url, "https://");
}

/* Browsers accept a "__Host-" cookie only over TLS, only for this exact host, and for all its
 * paths. */
static const char *full_name(struct call *c, const char *name)
{
    const char *full = uses_tls(c) ? cs_arena_printf(c->a, "__Host-%s", name) : name;
    return full == NULL ? name : full;
}

void cookie_set(struct call *c, const char *name, const char *value, int seconds)
{
    const char *age = seconds == COOKIE_SESSION  ? ""
                      : seconds == COOKIE_DELETE ? "; Max-Age=0"
                                                 : cs_arena_printf(c->a, "; Max-Age=%d", seconds);
    const char *line =
        cs_arena_printf(c->a, "%s=%s; Path=/; HttpOnly; SameSite=Lax%s%s", full_name(c, name),
                        value, uses_tls(c) ? "; Secure" : "", age == NULL ? "" : age);
    if (line != NULL)
        http_reply_header(c->http, "Set-Cookie", line);
}

const char *cookie_get(struct call *c, const char *name)
{
    const char *all = http_headers(c->http, "Cookie");
    const char *full = full_name(c, name);
    const size_t n = strlen(full);
    while (all != NULL && *all != '\0') {
        all += strspn(all, " ;,");
        const size_t len = strcspn(all, ";,");
        if (len > n && strncmp(all, full, n) == 0 && all[n] == '=')
            return cs_arena_strndup(c->a, all + n + 1, len - n - 1);
        all += len;
    }
    return NULL;
}
