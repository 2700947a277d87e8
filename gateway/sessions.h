/* Who is signed in: a cookie, and what it stands for in Redis. SPDX-License-Identifier: Apache-2.0
 */
#pragma once
#include "gateway.h"

#include "proto/accounts.pb-c.h"

/* What it was opened with: names of model/factors.h. */
enum { OPENED_MOST = 4 };
struct opened {
    const char *user_id;
    const char *with[OPENED_MOST];
    size_t n;
};

/* Opens one; the answer that follows carries its cookie. CS_RETRY ("session.store"): Redis is away.
 */
enum cs_rc session_open(struct call *c, const struct opened *o, const Cs__Accounts__Session **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* By the call's cookie. CS_NOT_FOUND: there is none, or it has ended; CS_RETRY as above. */
enum cs_rc session_find(struct call *c, const Cs__Accounts__Session **out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the session that the call was identified by is still open. This does not count as
 * activity. Returns false while Redis is unavailable. */
bool session_is_open(struct call *c);
/* Whether the call comes from a page of ours: it has the token that only those can read. */
bool session_proved(struct call *c);
/* The token, for a page that has the cookie. */
const char *session_proof(struct call *c);

/* All of a user, in the call's arena. */
enum cs_rc session_list(struct call *c, const char *user_id, const Cs__Accounts__Session ***out,
                        size_t *n, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc session_close(struct call *c, const Cs__Accounts__Session *s,
                         struct cs_err *err) CS_MUST_CHECK;
/* All of a user, but 'but' (NULL: none is spared). */
enum cs_rc session_close_all(struct call *c, const char *user_id, const char *but,
                             struct cs_err *err) CS_MUST_CHECK;
/* The browser forgets it with the answer that follows. */
void session_clear_cookie(struct call *c);
