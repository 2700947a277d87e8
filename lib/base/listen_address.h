/* Parses the numeric address of a listener.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <netinet/in.h>
#include <stdbool.h>

struct cs_listen_address {
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } socket;
    bool is_v6;
    unsigned port;
};

/* Parses "127.0.0.1:9100" or "[::1]:9100". Returns CS_INVALID for anything else, with a message
 * that starts with the name 'option'. */
enum cs_rc cs_listen_address_parse(const char *option, const char *text,
                                   struct cs_listen_address *out, struct cs_err *err) CS_MUST_CHECK;
