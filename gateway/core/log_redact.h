/* Determines a client's address behind proxies, and removes possible secrets from a path before
 * it is logged. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/network.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { CALLER_ADDRESS = 46, CALLER_PATH = 256, CALLER_MAX_PROXIES = 32 };

/* The networks of the proxies whose X-Forwarded-For header is trusted. */
struct proxies {
    struct cs_network list[CALLER_MAX_PROXIES];
    size_t n;
};

/* Parses a list such as "10.0.0.7, 192.168.0.0/16, fd00::/8", which may be empty. Returns
 * CS_INVALID, naming the entry, if one is not an address or network. */
enum cs_rc proxies_parse(const char *text, struct proxies *out, struct cs_err *err) CS_MUST_CHECK;

/* Writes the client's address to 'out'. That is 'peer', unless 'peer' is a trusted proxy. Then
 * it is the last entry of 'forwarded' (X-Forwarded-For, or NULL) that is not a trusted proxy. A
 * malformed entry ends the search, and the last valid address is used. */
void caller_address(const struct proxies *p, const char *peer, const char *forwarded,
                    char out[CALLER_ADDRESS]);

/* Returns whether 'address' is in one of the 'n' networks. An empty list permits every address. */
bool caller_in_networks(char *const *networks, size_t n, const char *address);

/* Writes the loggable form of 'path' to 'out'. If 'known' is true, the path is an API route with
 * only ids and names, and is not redacted. Any other path may be a mistyped link with a token.
 * It is cut at the first '#', '?' or '&', and each segment that could be a token or code becomes
 * "...". */
void log_redact_path(const char *path, bool known, char out[CALLER_PATH]);
