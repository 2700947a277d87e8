/* What the command line keeps on this machine: one JSON object in a file that its owner alone may
 * read. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <jansson.h>
#include <stdbool.h>

enum { STATE_PATH = 1024 };
#define STATE_DEFAULT_PROFILE "default"

/* CS_CLEANUP(state_done) struct state s = STATE_INIT; */
struct state {
    json_t *all; /* {URL: session, ..., "profiles": {NAME: profile}} */
    int lock;
    char path[STATE_PATH];
};
#define STATE_INIT                                                                                 \
    {                                                                                              \
        .lock = -1                                                                                 \
    }

/* COUNTERSIGN_SESSION_FILE, or countersign/session.json below XDG_STATE_HOME (~/.local/state); an
 * empty object where there is no such file. CS_INVALID: no home directory, or a damaged file. */
enum cs_rc state_read(struct state *s, struct cs_err *err) CS_MUST_CHECK;
/* The same for a change: others who want to change it wait until state_done(). */
enum cs_rc state_begin(struct state *s, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc state_write(const struct state *s, struct cs_err *err) CS_MUST_CHECK;
void state_done(struct state *s);

/* Borrowed; NULL: there is none. */
json_t *state_profile(const struct state *s, const char *name);
/* A profile's sessions by their URLs, borrowed: those of the default profile are the object itself,
 * whether that profile is there or not. NULL: there is no such profile. */
json_t *state_sessions(const struct state *s, const char *profile);
/* Its session at this gateway, borrowed; NULL: none. */
const json_t *state_session(const struct state *s, const char *profile, const char *url);
/* Whether there was one. */
bool state_drop_session(struct state *s, const char *profile, const char *url);
/* Whether two URLs name one gateway: what cli_base_url() takes off, and the case of the host, make
 * no difference. Everything else does. */
bool state_same_gateway(const char *a, const char *b);
