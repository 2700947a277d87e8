/* Reads the gateway's address and the caller's credentials from the environment and the PIN.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { SETTINGS_PATH = 1024, SETTINGS_TOKEN = 16384, SETTINGS_ID = 37 };
/* The TLS files, as indexes into 'files' below. */
enum settings_file {
    SETTINGS_CA,
    SETTINGS_CRL,
    SETTINGS_CERTIFICATE,
    SETTINGS_KEY,
    SETTINGS_FILES
};

/* The connection settings. The struct has no pointers, so a thread can copy it and call the
 * gateway without holding the lock. An empty string means not set. */
struct gateway_settings {
    char url[SETTINGS_PATH]; /* without /Api */
    char organization[SETTINGS_ID];
    char token[SETTINGS_TOKEN];
    char token_file[SETTINGS_PATH];
    char files[SETTINGS_FILES][SETTINGS_PATH];
    char query[SETTINGS_PATH]; /* query string that limits the list of keys to one */
    int64_t timeout_s;
};

/* Returns whether the environment supplies an API token, so that no PIN is needed. */
bool settings_needs_no_pin(void);
/* Reads the settings from the same variables as the command line. Returns CS_INVALID with a
 * message that names the variable to fix. */
enum cs_rc settings_init(struct gateway_settings *out, struct cs_err *err) CS_MUST_CHECK;
/* Applies a PIN of the form "ORGANIZATION:TOKEN" or "TOKEN". An empty PIN or "CONFIG" keeps the
 * environment's values. Returns CS_INVALID for a malformed token. */
enum cs_rc settings_apply_pin(struct gateway_settings *l, struct cs_bytes pin,
                              struct cs_err *err) CS_MUST_CHECK;
/* Prepares the settings for a call by rereading the token file, if one is set. Returns
 * CS_INVALID if the token or the organization is missing. */
enum cs_rc settings_complete(struct gateway_settings *l, struct cs_err *err) CS_MUST_CHECK;
/* Returns whether both have the same organization and API token. */
bool settings_same_caller(const struct gateway_settings *a, const struct gateway_settings *b);
/* Returns whether the text is a UUID, and therefore safe in a URL path. */
bool settings_is_id(struct cs_bytes text);
/* Wipes the settings, including the API token. */
void settings_done(struct gateway_settings *l);
/* Declares settings that are wiped at the end of their block. */
#define AUTO_SETTINGS CS_CLEANUP(settings_done) struct gateway_settings
