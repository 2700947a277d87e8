/* Manages the lock, the sessions and the cached objects.
 * SPDX-License-Identifier: Apache-2.0 */
#include "state.h"

#include "base/guard.h"
#include "base/mem.h"
#include "diag.h"
#include "request.h"

#include <pthread.h>

/* The state is global because PKCS #11 functions have no context argument. */
static struct state state;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void acquire_lock(void)
{
    pthread_mutex_lock(&lock);
}

static void release_lock(void)
{
    pthread_mutex_unlock(&lock);
}

static void release_lock_in_child(void)
{
    state.inherited = true;
    release_lock();
}

/* Holds the lock across fork, so that a child never inherits it from a thread that it does not
 * have. */
__attribute__((constructor)) static void prepare_for_fork(void)
{
    pthread_atfork(acquire_lock, release_lock, release_lock_in_child);
}

struct state *state_lock(void)
{
    acquire_lock();
    return &state;
}

void state_unlock(struct state **s)
{
    *s = NULL;
    release_lock();
}

CK_RV state_slot(const struct state *s, CK_SLOT_ID slot)
{
    if (!s->initialized)
        return CKR_CRYPTOKI_NOT_INITIALIZED;
    return slot == THE_SLOT ? CKR_OK : CKR_SLOT_ID_INVALID;
}

CK_RV state_session(const struct state *s, CK_SESSION_HANDLE handle, struct session **out)
{
    if (!s->initialized)
        return CKR_CRYPTOKI_NOT_INITIALIZED;
    for (struct session *at = s->sessions; at != NULL; at = at->next) {
        if (at->handle == handle) {
            *out = at;
            return CKR_OK;
        }
    }
    return CKR_SESSION_HANDLE_INVALID;
}

void state_logout(struct state *s)
{
    s->logged_in = false;
    settings_done(&s->user);
}

void state_close(struct state *s, struct session *session)
{
    struct session **at = &s->sessions;
    while (*at != session)
        at = &(*at)->next;
    *at = session->next;
    cs_buf_done(&session->found);
    operation_free(session->signing);
    EVP_MD_CTX_free(session->hashing);
    cs_free(session);
    if (--s->n_sessions == 0)
        state_logout(s);
}

void state_clear(struct state *s)
{
    while (s->sessions != NULL)
        state_close(s, s->sessions);
    objects_free(s->objects);
    *s = (struct state){.last_session = s->last_session, .last_object = s->last_object};
}

const struct gateway_settings *state_caller(const struct state *s)
{
    if (s->logged_in)
        return &s->user;
    return s->needs_pin ? NULL : &s->environment;
}

static bool has_objects(const struct state *s, const struct gateway_settings *who)
{
    return s->objects != NULL &&
           (settings_same_caller(who, &s->owner) || !CS_GUARD("pkcs11-own-objects"));
}

const struct objects *state_objects(const struct state *s)
{
    const struct gateway_settings *who = state_caller(s);
    return who != NULL && has_objects(s, who) ? s->objects : NULL;
}

CK_RV state_load(struct state *s, const struct gateway_settings *who, CK_RV refused)
{
    struct cs_err err = {0};
    struct objects *made = NULL;
    json_auto_t *answer = NULL;
    if (s->wrong.rc != CS_OK)
        return diag_failure(&s->wrong, CKR_DEVICE_ERROR);
    if (has_objects(s, who))
        return CKR_OK;
    AUTO_SETTINGS mine = *who;
    release_lock();
    const enum cs_rc rc = request_policies(&mine, &answer, &err);
    acquire_lock();
    if (!s->initialized)
        return CKR_CRYPTOKI_NOT_INITIALIZED;
    if (has_objects(s, &mine)) /* another thread loaded them; keep its handles valid */
        return CKR_OK;
    if (rc != CS_OK || objects_new(answer, s->last_object + 1, &made, &err) != CS_OK)
        return diag_failure(&err, refused);
    objects_free(s->objects);
    s->objects = made;
    s->owner = mine;
    s->last_object = objects_end(made) - 1;
    return CKR_OK;
}
