/* What the module keeps between calls, under one lock that no call of the gateway holds.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "link.h"
#include "objects.h"
#include "operation.h"

#include <openssl/evp.h>

enum { THE_SLOT = 0, MAX_SESSIONS = 4096 };

struct session {
    CK_SESSION_HANDLE handle; /* never used twice */
    CK_FLAGS flags;
    bool finding;
    struct cs_buf found; /* handles */
    size_t found_at;     /* bytes of them that were given out */
    struct operation *signing;
    EVP_MD_CTX *hashing;
    struct session *next;
};

struct state {
    bool initialized;
    bool inherited; /* by fork: the child may go on, or initialize anew */
    bool needs_pin;
    /* With the environment. Said at a login or a search: libp11 0.4.12 waits for ever when a
     * session cannot be opened. */
    struct cs_err wrong;
    struct link environment;
    bool logged_in;
    struct link user;        /* of the last login */
    struct objects *objects; /* NULL: not asked for yet */
    struct link owner;       /* whose they are */
    struct session *sessions;
    size_t n_sessions;
    CK_SESSION_HANDLE last_session;
    CK_OBJECT_HANDLE last_object;
};

/* Holds the lock until the block ends: LOCKED s = state_lock(); */
struct state *state_lock(void);
void state_unlock(struct state **s);
#define LOCKED CS_CLEANUP(state_unlock) struct state *

/* Everything below is for who holds the lock. */
CK_RV state_slot(const struct state *s, CK_SLOT_ID slot);
CK_RV state_session(const struct state *s, CK_SESSION_HANDLE handle, struct session **out);
/* With the last session the login ends. */
void state_close(struct state *s, struct session *session);
void state_logout(struct state *s);
/* Forgets everything but which handles were used. */
void state_clear(struct state *s);
/* As whom the gateway is called now; NULL: a PIN is missing. */
const struct link *state_caller(const struct state *s);
/* The caller's; NULL when there are none yet. */
const struct objects *state_objects(const struct state *s);
/* Sees that 'who' has objects. It gives the lock up while the gateway is asked: sessions and
 * whatever else was read before may be gone. The failure is said; 'refused' is its code. */
CK_RV state_load(struct state *s, const struct link *who, CK_RV refused);
