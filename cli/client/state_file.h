/* Manages the local state file with profiles and sessions. It holds one JSON object and is
 * readable only by its owner.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <jansson.h>
#include <stdbool.h>

enum { STATE_FILE_PATH = 1024 };
#define STATE_DEFAULT_PROFILE "default"

/* The loaded file. Declare it as: CS_CLEANUP(state_file_done) struct state_file s =
 * STATE_FILE_INIT; */
struct state_file {
    json_t *all; /* {URL: session, ..., "profiles": {NAME: profile}} */
    int lock;
    char path[STATE_FILE_PATH];
};
#define STATE_FILE_INIT                                                                            \
    {                                                                                              \
        .lock = -1                                                                                 \
    }

/* Loads COUNTERSIGN_SESSION_FILE, or else countersign/session.json under XDG_STATE_HOME (default
 * ~/.local/state). A missing file yields an empty object. Returns CS_INVALID if there is no home
 * directory or the file is damaged. */
enum cs_rc state_file_read(struct state_file *s, struct cs_err *err) CS_MUST_CHECK;
/* Locks the file and loads it for an update. Other writers wait until state_file_done. */
enum cs_rc state_file_lock(struct state_file *s, struct cs_err *err) CS_MUST_CHECK;
/* Replaces the file atomically. Returns CS_INVALID if it cannot be written. */
enum cs_rc state_file_write(const struct state_file *s, struct cs_err *err) CS_MUST_CHECK;
/* Frees the contents and releases the lock. */
void state_file_done(struct state_file *s);

/* Returns the named profile (borrowed), or NULL. */
json_t *state_file_profile(const struct state_file *s, const char *name);
/* Returns a profile's sessions by URL (borrowed), or NULL if there is no such profile. The
 * default profile's sessions are in the top-level object, even if that profile does not exist. */
json_t *state_file_sessions(const struct state_file *s, const char *profile);
/* Returns the profile's session for this gateway (borrowed), or NULL. */
const json_t *state_file_session(const struct state_file *s, const char *profile, const char *url);
/* Removes the profile's session for this gateway, and returns whether there was one. */
bool state_file_drop_session(struct state_file *s, const char *profile, const char *url);
/* Returns whether two URLs name the same gateway. They may differ only in the case of the host
 * and in what cli_base_url removes. */
bool state_file_same_gateway(const char *a, const char *b);
