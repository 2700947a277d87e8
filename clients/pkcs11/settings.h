/* Reads the gateway's address and the caller's credentials from the environment and the PIN.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { LINK_PATH = 1024, LINK_TOKEN = 16384, LINK_ID = 37 };
/* The TLS files, as indexes into 'files' below. */
enum link_file { LINK_CA, LINK_CRL, LINK_CERTIFICATE, LINK_KEY, LINK_FILES };

/* The connection settings. The struct has no pointers, so a thread can copy it and call the
 * gateway without holding the lock. An empty string means not set. */
struct link {
    char url[LINK_PATH]; /* without /Api */
    char organization[LINK_ID];
    char token[LINK_TOKEN];
    char token_file[LINK_PATH];
    char files[LINK_FILES][LINK_PATH];
    char query[LINK_PATH]; /* query string that limits the list of keys to one */
    int64_t timeout_s;
};

/* Returns whether the environment supplies an API token, so that no PIN is needed. */
bool link_needs_no_pin(void);
/* Reads the settings from the same variables as the command line. Returns CS_INVALID with a
 * message that names the variable to fix. */
enum cs_rc link_init(struct link *out, struct cs_err *err) CS_MUST_CHECK;
/* Applies a PIN of the form "ORGANIZATION:TOKEN" or "TOKEN". An empty PIN or "CONFIG" keeps the
 * environment's values. Returns CS_INVALID for a malformed token. */
enum cs_rc link_take_pin(struct link *l, struct cs_bytes pin, struct cs_err *err) CS_MUST_CHECK;
/* Prepares the settings for a call by rereading the token file, if one is set. Returns
 * CS_INVALID if the token or the organization is missing. */
enum cs_rc link_complete(struct link *l, struct cs_err *err) CS_MUST_CHECK;
/* Returns whether both have the same organization and API token. */
bool link_same(const struct link *a, const struct link *b);
/* Returns whether the text is a UUID, and therefore safe in a URL path. */
bool link_is_id(struct cs_bytes text);
/* Wipes the settings, including the API token. */
void link_done(struct link *l);
/* Declares settings that are wiped at the end of their block. */
#define AUTO_LINK CS_CLEANUP(link_done) struct link
