/* Holds the module's state between PKCS #11 calls. One lock protects it, and that lock is never
 * held during a call to the gateway.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "objects.h"
#include "operation.h"
#include "settings.h"

#include <openssl/evp.h>

enum { THE_SLOT = 0, MAX_SESSIONS = 4096 };

/* An open PKCS #11 session and its active operations. */
struct session {
    CK_SESSION_HANDLE handle; /* never reused */
    CK_FLAGS flags;
    bool finding;
    struct cs_buf found; /* handles found by the search */
    size_t found_at;     /* bytes of 'found' already returned */
    struct operation *signing;
    EVP_MD_CTX *hashing;
    struct session *next;
};

/* The module's global state. */
struct state {
    bool initialized;
    bool inherited; /* after fork; the child may continue or initialize again */
    bool needs_pin;
    /* An error in the environment variables. It is reported at login or at a search, because
     * libp11 0.4.12 hangs if a session cannot be opened. */
    struct cs_err wrong;
    struct gateway_settings environment;
    bool logged_in;
    struct gateway_settings user;  /* set by the last login */
    struct objects *objects;       /* NULL until fetched */
    struct gateway_settings owner; /* the caller for whom 'objects' was fetched */
    struct session *sessions;
    size_t n_sessions;
    CK_SESSION_HANDLE last_session;
    CK_OBJECT_HANDLE last_object;
};

/* Takes the lock and returns the state. `LOCKED s = state_lock();` holds it until the block
 * ends. */
struct state *state_lock(void);
/* Releases the lock and sets *s to NULL. LOCKED calls it automatically. */
void state_unlock(struct state **s);
#define LOCKED CS_CLEANUP(state_unlock) struct state *

/* The functions below require the lock. */

/* Checks that the module is initialized and that 'slot' is its one slot. */
CK_RV state_slot(const struct state *s, CK_SLOT_ID slot);
/* Finds the session with this handle. Returns CKR_CRYPTOKI_NOT_INITIALIZED or
 * CKR_SESSION_HANDLE_INVALID on failure. */
CK_RV state_session(const struct state *s, CK_SESSION_HANDLE handle, struct session **out);
/* Closes and frees a session. Closing the last one logs the user out. */
void state_close(struct state *s, struct session *session);
/* Logs the user out and wipes the login's credentials. */
void state_logout(struct state *s);
/* Resets everything except the handle counters, so that handles are never reused. */
void state_clear(struct state *s);
/* Returns the settings for calling the gateway now, or NULL if a login is required. */
const struct gateway_settings *state_caller(const struct state *s);
/* Returns the current caller's objects, or NULL if they have not been fetched. */
const struct objects *state_objects(const struct state *s);
/* Fetches the objects of 'who' unless they are already loaded. Releases the lock during the call
 * to the gateway, so sessions and anything else read earlier may be gone afterwards. On failure,
 * prints the reason and returns the result of diag_failure with 'refused'. */
CK_RV state_load(struct state *s, const struct gateway_settings *who, CK_RV refused);
