/* Manages sign-in sessions. The browser holds a random cookie, and Redis holds the sealed
 * session. Results are in the call's arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/accounts.pb-c.h"

/* The maximum number of authentication factors per session. */
enum { SESSION_MAX_FACTORS = 4 };
/* The user of a new session, and the factors (model/factors.h) that they presented. */
struct session_factors {
    const char *user_id;
    const char *with[SESSION_MAX_FACTORS];
    size_t n;
    int64_t opened_at_ms; /* when the user signed in; 0 means now */
};

/* Creates a session and adds its cookie to the response. Returns CS_RETRY "session.store" if
 * Redis is unavailable. */
enum cs_rc session_open(struct call *c, const struct session_factors *o,
                        const Cs__Accounts__Session **out, struct cs_err *err) CS_MUST_CHECK;
/* Finds the session of the call's cookie. Returns CS_NOT_FOUND if there is none or it has
 * expired, and CS_RETRY like session_open. */
enum cs_rc session_find(struct call *c, const Cs__Accounts__Session **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the session that the call was identified by is still open. This does not count as
 * activity. Returns false while Redis is unavailable. */
bool session_is_open(struct call *c);
/* Returns whether the call's X-CSRF-Token header is correct. Only our own pages can read that
 * token. */
bool session_check_csrf(struct call *c);
/* Returns the CSRF token of the call's session, or "" without memory. */
const char *session_csrf_token(struct call *c);

/* Lists all sessions of a user. */
enum cs_rc session_list(struct call *c, const char *user_id, const Cs__Accounts__Session ***out,
                        size_t *n, struct cs_err *err) CS_MUST_CHECK;
/* Revokes one session. */
enum cs_rc session_close(struct call *c, const Cs__Accounts__Session *s,
                         struct cs_err *err) CS_MUST_CHECK;
/* Revokes all sessions of a user except the one with the id 'but', which may be NULL. */
enum cs_rc session_close_all(struct call *c, const char *user_id, const char *but,
                             struct cs_err *err) CS_MUST_CHECK;
/* Makes the response delete the session cookie. */
void session_clear_cookie(struct call *c);
