/* Which gateway is asked, and as whom: from the environment and the PIN.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { LINK_PATH = 1024, LINK_TOKEN = 16384, LINK_ID = 37 };
enum link_file { LINK_CA, LINK_CRL, LINK_CERTIFICATE, LINK_KEY, LINK_FILES };

/* A plain value: whoever calls the gateway has a copy, and holds no lock. "": not given. */
struct link {
    char url[LINK_PATH]; /* without /Api */
    char organization[LINK_ID];
    char token[LINK_TOKEN];
    char token_file[LINK_PATH];
    char files[LINK_FILES][LINK_PATH];
    char query[LINK_PATH]; /* that narrows the list of keys to one */
    int64_t timeout_s;
};

/* Whether the environment names a token, so that no PIN is needed. */
bool link_needs_no_pin(void);
/* From the command line's variables. CS_INVALID names the one to change. */
enum cs_rc link_init(struct link *out, struct cs_err *err) CS_MUST_CHECK;
/* "ORGANIZATION:TOKEN" or "TOKEN"; an empty one, or "CONFIG", leaves the environment's. */
enum cs_rc link_take_pin(struct link *l, struct cs_bytes pin, struct cs_err *err) CS_MUST_CHECK;
/* Before a call: reads the token's file as it is now. CS_INVALID when something is missing. */
enum cs_rc link_complete(struct link *l, struct cs_err *err) CS_MUST_CHECK;
/* Whether both are the same caller. */
bool link_same(const struct link *a, const struct link *b);
/* Whether the text has the form of an id, and can be part of a path. */
bool link_is_id(struct cs_bytes text);
/* Wipes it. */
void link_done(struct link *l);
#define AUTO_LINK CS_CLEANUP(link_done) struct link
