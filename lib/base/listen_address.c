/* Parses the numeric address of a listener; see listen_address.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/listen_address.h"

#include <arpa/inet.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum cs_rc cs_listen_address_parse(const char *option, const char *text,
                                   struct cs_listen_address *out, struct cs_err *err)
{
    char host[64];
    const char *colon = strrchr(text, ':');
    char *end = NULL;
    const long port = colon == NULL ? -1 : strtol(colon + 1, &end, 10);
    if (colon == NULL || (size_t)(colon - text) >= sizeof(host) || *end != '\0' || port < 0 ||
        port > UINT16_MAX)
        return cs_err_set(err, CS_INVALID, "%s: expected host:port, not '%s'", option, text);
    const size_t length = (size_t)(colon - text);
    struct cs_listen_address a = {.is_v6 = length >= 2 && text[0] == '[' && colon[-1] == ']',
                                  .port = (unsigned)port};
    const size_t bracket = a.is_v6 ? 1 : 0;
    memcpy(host, text + bracket, length - 2 * bracket);
    host[length - 2 * bracket] = '\0';
    if (a.is_v6)
        a.socket.v6 =
            (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port)};
    else
        a.socket.v4 =
            (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    if ((a.is_v6 ? inet_pton(AF_INET6, host, &a.socket.v6.sin6_addr)
                 : inet_pton(AF_INET, host, &a.socket.v4.sin_addr)) != 1)
        return cs_err_set(err, CS_INVALID,
                          "%s: '%s' is not an IPv4 address, or an IPv6 address in brackets such as "
                          "[::1]",
                          option, host);
    *out = a;
    return CS_OK;
}
