/* Defines the interface to the session store that several instances share. It may lose its data at
 * any time, in which case users have to sign in again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include <stdint.h>

/* The maximum size of a value in bytes, and the maximum number of one owner's sessions that list()
 * returns. */
enum { CS_SESSION_VALUE = 4096, CS_SESSIONS_MAX = 200 };

/* A session to store. It expires after ttl_ms. */
struct cs_session_entry {
    const char *owner;
    const char *id;
    struct cs_bytes value;
    int64_t ttl_ms;
};

/* All operations are thread-safe. 'id' and 'owner' are short strings without spaces. Any call may
 * return CS_RETRY, which it does quickly, if the store is unavailable. */
struct cs_sessions {
    void *self;
    /* Creates a session if 'create' is true. Otherwise updates the value and lifetime of an
     * existing session; if that has ended, returns CS_NOT_FOUND and does not revive it. */
    enum cs_rc (*put)(void *self, const struct cs_session_entry *e, bool create,
                      struct cs_err *err);
    /* Appends the session's value to 'out'. Returns CS_NOT_FOUND if there is no such session. */
    enum cs_rc (*get)(void *self, const char *id, struct cs_buf *out, struct cs_err *err);
    /* Ends a session. It is not an error if the session does not exist. */
    enum cs_rc (*end)(void *self, const char *owner, const char *id, struct cs_err *err);
    /* Returns the values of the owner's sessions in *out, allocated in the arena. */
    enum cs_rc (*list)(void *self, const char *owner, struct cs_arena *a, struct cs_bytes **out,
                       size_t *n, struct cs_err *err);
};
