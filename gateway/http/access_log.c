/* Writes the access log; see access_log.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "access_log.h"

#include "base/clock.h"
#include "base/log.h"
#include "gateway.h"

enum cs_rc access_open(const struct cs_options *o, struct access *out, struct cs_err *err)
{
    out->on = cs_option_number(o, "access_log") != 0;
    if (proxies_parse(cs_option_text(o, "trusted_proxies"), &out->proxies, err) != CS_OK)
        return cs_err_wrap(err, "trusted_proxies");
    return CS_OK;
}

/* Returns whether the path is safe to log in full: a valid API route, or a static file that
 * exists. */
static bool path_is_ours(const struct call *c)
{
    const unsigned status = http_status(c->http);
    return c->route.id == ROUTE_FILE ? status == 200 || status == 304
                                     : c->route.id != ROUTE_NONE && !c->route.bad_id;
}

void access_client(const struct call *c, char out[CALLER_ADDRESS])
{
    const struct access *a = &c->g->http.access;
    char peer[HTTP_ADDRESS];
    http_peer(c->http, peer);
    caller_address(&a->proxies, peer,
                   a->proxies.n == 0 ? NULL : http_headers(c->http, "X-Forwarded-For"), out);
}

void access_log(const struct call *c)
{
    const struct access *a = &c->g->http.access;
    char client[CALLER_ADDRESS];
    char path[CALLER_PATH];
    if (!a->on || c->route.id == ROUTE_HEALTHZ)
        return;
    access_client(c, client);
    log_redact_path(http_path(c->http), path_is_ours(c), path);
    cs_log_info("call", CS_KS("user", c->known ? c->who.user->slug : ""),
                CS_KS("token", c->known && c->who.token != NULL ? c->who.token->name : ""),
                CS_KS("client", client), CS_KS("request", c->span.about),
                CS_KS("method", http_method(c->http)), CS_KS("path", path),
                CS_KI("status", http_status(c->http)), CS_KI("us", cs_monotonic_us() - c->began_us),
                CS_KI("bytes", http_length(c->http)));
}
