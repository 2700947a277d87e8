/* Decides which IP addresses webhooks may be sent to: public ones, and those in networks that the
 * operator lists. Without this filter, a user who configures a webhook could make the service call
 * internal hosts (server-side request forgery). The module does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct sockaddr;

/* A network prefix. IPv4 networks are stored in their IPv4-mapped form, within ::ffff:0:0/96. */
struct cs_network {
    uint8_t prefix[16];
    unsigned bits;
};

/* The maximum number of listed networks. */
enum { CS_NETWORKS = 32 };

/* The non-public networks that the operator allows, and whether plain http is allowed. */
struct cs_address_filter {
    struct cs_network listed[CS_NETWORKS];
    size_t n;
    bool allow_plain; /* allow http to a loopback address */
};

/* Parses a list such as "10.1.0.0/16, fd12::/32, 127.0.0.1" into *out, and keeps
 * out->allow_plain. "" is an empty list. Returns CS_INVALID and names the problem. */
enum cs_rc cs_address_filter_parse(const char *networks, struct cs_address_filter *out,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Returns NULL if a connection to 'to' is allowed, or else the reason as a static string. 'to'
 * must be the address that is actually connected to. 'plain' is true if the connection will not
 * use TLS. */
const char *cs_address_filter_refusal(const struct cs_address_filter *r, const struct sockaddr *to,
                                      bool plain);
