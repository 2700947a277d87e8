/* Parses and matches IPv4 and IPv6 addresses and networks. It performs no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

/* An IP address. IPv4 addresses are stored as ::ffff:a.b.c.d. */
struct cs_ip {
    uint8_t bytes[16];
};
/* A network. 'bits' is the prefix length within the 128-bit address. */
struct cs_network {
    struct cs_ip address;
    unsigned bits;
};

/* Parses an address such as "10.0.0.7" or "fd00::7". Returns false if it is invalid. */
bool cs_ip_read(const char *text, struct cs_ip *out);
/* Parses a network such as "10.0.0.0/8", or a single address. Returns CS_INVALID, with a message
 * that shows the expected forms, if it is invalid. */
enum cs_rc cs_network_read(const char *text, struct cs_network *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the network contains the address. */
bool cs_network_has(const struct cs_network *n, const struct cs_ip *a);
