/* Writes the rows of failed_signins; see login_alerts.h. Redis tracks which alerts were recorded,
 * so that continued guessing does not cost an SQL statement per attempt. SPDX-License-Identifier:
 * Apache-2.0 */
#include "login_alerts.h"

#include "accounts.h"
#include "activity/record.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/message.h"
#include "http/access_log.h"
#include "port/cache.h"

#include <inttypes.h>

enum { DAY_MS = 86400000, MOST = 10 /* accounts per organization and day */ };
#define UNKNOWN_ACCOUNT "nobody"

/* Counts an alert for 'of', and returns whether it is among the first 'most' within a day. */
static bool within_daily_limit(struct call *c, const char *of, int64_t most)
{
    const struct cs_cache *cache = c->g->cache;
    char key[CS_CACHE_KEY];
    int64_t n = 0;
    return cs_strf(key, sizeof(key), NULL, "guesses:told:%s", of) == CS_OK &&
           cache->count(cache->self, key, DAY_MS, &n, NULL) == CS_OK && n <= most;
}

/* 'u' is NULL if no account matches. */
static enum cs_rc insert_alert(struct call *c, const Cs__Config__User *u, int64_t tries,
                               struct cs_err *err)
{
    const int64_t now = cs_now_ms();
    const char *who = u == NULL ? UNKNOWN_ACCOUNT : u->id;
    char client[CALLER_ADDRESS];
    char cause[100];
    char id[CS_UUID_TEXT];
    access_client(c, client);
    activity_record(c, CS_ACTION_SIGN_IN_BLOCKED, u == NULL ? NULL : u->id, NULL);
    CS_TRY(cs_strf(cause, sizeof(cause), err, "%s %" PRId64, who, now / DAY_MS));
    cs_event_id_derive(cause, "failed_signins", 0, id);
    const struct cs_value v[] = {CS_VT(id),
                                 CS_VT(u == NULL ? "" : u->organization_id),
                                 CS_VT(u == NULL ? "" : u->id),
                                 CS_VT(client),
                                 CS_VI(tries),
                                 CS_VI(now)};
    return cs_db_exec(c->db,
                      "INSERT IGNORE INTO failed_signins(failure_id, organization_id, user_id, "
                      "client, tries, at_ms) VALUES(?,?,?,?,?,?)",
                      v, 6, NULL, err);
}

/* Resolves a user id or an address, which may belong to users of several organizations or to
 * none. */
static enum cs_rc find_users(struct call *c, const char *account,
                             struct account_person out[ACCOUNTS_MAX], size_t *n, struct cs_err *err)
{
    const Cs__Config__User *u = account_user(c, account);
    if (u == NULL)
        return account_find_by_email(c, account, NULL, out, n, err);
    out[0] = (struct account_person){.user_id = u->id, .user = u};
    *n = 1;
    return CS_OK;
}

static enum cs_rc record_alerts(struct call *c, const struct login_alert *what, struct cs_err *err)
{
    struct account_person people[ACCOUNTS_MAX];
    size_t n = 0;
    CS_TRY(call_take_db(c, err));
    if (what->account != NULL)
        CS_TRY(find_users(c, what->account, people, &n, err));
    if (n == 0)
        return within_daily_limit(c, UNKNOWN_ACCOUNT, 1) ? insert_alert(c, NULL, what->tries, err)
                                                         : CS_OK;
    for (size_t i = 0; i < n; i++) {
        const Cs__Config__User *u = people[i].user;
        if (within_daily_limit(c, u->id, 1) &&
            (within_daily_limit(c, u->organization_id, MOST) || !CS_GUARD("gateway-guessed-few")))
            CS_TRY(insert_alert(c, u, what->tries, err));
    }
    return CS_OK;
}

void login_alerts_record(struct call *c, const struct login_alert *what)
{
    struct cs_err err = {0};
    if (within_daily_limit(c, what->counter, 1) && record_alerts(c, what, &err) != CS_OK)
        cs_log_warn("signin.untold", CS_KERR(&err));
}
