/* Splits a URL into its host and origin; see relying_party.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "webauthn/relying_party.h"

#include "base/str.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static enum cs_rc unavailable(const char *url, const char *reason, struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "passkey.unavailable",
                       "passkeys are unavailable at %.100s, because browsers refuse them %s; an "
                       "operator must set public_url to an https:// URL with a host name",
                       url, reason);
}

static bool is_localhost(const char *host)
{
    const char *dot = strrchr(host, '.');
    return strcmp(dot == NULL ? host : dot + 1, "localhost") == 0;
}

enum cs_rc cs_relying_party_of(const char *url, struct cs_relying_party *out, struct cs_err *err)
{
    struct cs_relying_party party = {.id = ""};
    const bool https = strncasecmp(url, "https://", 8) == 0;
    if (!https && strncasecmp(url, "http://", 7) != 0)
        return unavailable(url, "without HTTPS", err);
    const char *host = url + (https ? 8 : 7);
    const size_t n = strcspn(host, ":/?#");
    if (host[0] == '[' || strspn(host, "0123456789.") >= n || n >= sizeof(party.id))
        return unavailable(url, "on an IP address", err);
    for (size_t i = 0; i < n; i++)
        party.id[i] = (char)tolower((unsigned char)host[i]);
    if (!https && !is_localhost(party.id))
        return unavailable(url, "without HTTPS", err);
    const char *scheme = https ? "https" : "http";
    const long usual_port = https ? 443 : 80;
    const long port = host[n] == ':' ? strtol(host + n + 1, NULL, 10) : usual_port;
    if (port == usual_port)
        CS_TRY(cs_strf(party.origin, sizeof(party.origin), err, "%s://%s", scheme, party.id));
    else
        CS_TRY(cs_strf(party.origin, sizeof(party.origin), err, "%s://%s:%ld", scheme, party.id,
                       port));
    *out = party;
    return CS_OK;
}
