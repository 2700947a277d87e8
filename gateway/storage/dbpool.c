/* A few connections for many threads; see dbpool.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "dbpool.h"

#include "base/clock.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/wait.h"

#include <pthread.h>

enum { MAX_CONNECTIONS = 8, WAIT_S = 5, TIMEOUT_S = 5, ASK_MS = 100, FRESH_MS = 100 };

struct dbpool {
    struct cs_db_options o;
    pthread_mutex_t lock; /* guards everything below */
    pthread_cond_t given;
    struct cs_db *idle[MAX_CONNECTIONS];
    int64_t answered_ms[MAX_CONNECTIONS]; /* monotonic: when the idle one was given back */
    size_t n_idle;
    size_t n_open;
    pthread_t asking; /* looks for a server that is away */
    pthread_cond_t changed;
    bool started;
    bool ending;
    bool away;
    struct cs_err why; /* it is */
};

/* --- a server that is away ----------------------------------------------------------------------
 */

static void went_away(struct dbpool *p, const struct cs_err *why)
{
    pthread_mutex_lock(&p->lock);
    const bool news = !p->away;
    p->away = true;
    p->why = *why;
    pthread_cond_signal(&p->changed);
    pthread_cond_broadcast(&p->given); /* nobody waits any longer */
    pthread_mutex_unlock(&p->lock);
    if (news)
        cs_log_warn("db.away", CS_KERR(why));
}

/* One try, which may take the timeout. */
static void ask(struct dbpool *p)
{
    struct cs_db *db = NULL;
    struct cs_err err = {0};
    const enum cs_rc rc = cs_db_open(&p->o, &db, &err);
    if (rc != CS_RETRY) /* what else is wrong, those who need it find out */
        cs_log_info("db.back", CS_KS("rc", cs_rc_name(rc)));
    pthread_mutex_lock(&p->lock);
    p->away = rc == CS_RETRY;
    if (p->away)
        p->why = err;
    if (rc == CS_OK && p->n_open < MAX_CONNECTIONS) {
        p->answered_ms[p->n_idle] = cs_monotonic_ms();
        p->idle[p->n_idle++] = db;
        p->n_open++;
        db = NULL;
    }
    pthread_cond_broadcast(&p->given);
    pthread_mutex_unlock(&p->lock);
    cs_db_close(db);
}

static void *look(void *arg)
{
    struct dbpool *p = arg;
    pthread_mutex_lock(&p->lock);
    while (!p->ending) {
        if (!p->away) {
            pthread_cond_wait(&p->changed, &p->lock);
            continue;
        }
        const int64_t next = cs_monotonic_ms() + ASK_MS;
        pthread_mutex_unlock(&p->lock);
        ask(p);
        pthread_mutex_lock(&p->lock);
        if (p->away && !p->ending)
            cs_cond_wait(&p->changed, &p->lock, next);
    }
    pthread_mutex_unlock(&p->lock);
    return NULL;
}

/* --- borrowing ----------------------------------------------------------------------------------
 */

struct dbpool *dbpool_new(const struct cs_db_options *o)
{
    struct dbpool *p = cs_calloc(1, sizeof(*p));
    if (p == NULL)
        return NULL;
    p->o = *o;
    p->o.timeout_s = TIMEOUT_S;
    pthread_mutex_init(&p->lock, NULL);
    cs_cond_init(&p->given);
    cs_cond_init(&p->changed);
    p->started = pthread_create(&p->asking, NULL, look, p) == 0;
    if (!p->started) {
        dbpool_free(p);
        return NULL;
    }
    return p;
}

void dbpool_free(struct dbpool *p)
{
    if (p == NULL)
        return;
    pthread_mutex_lock(&p->lock);
    p->ending = true;
    pthread_cond_signal(&p->changed);
    pthread_mutex_unlock(&p->lock);
    if (p->started)
        pthread_join(p->asking, NULL);
    while (p->n_idle > 0)
        cs_db_close(p->idle[--p->n_idle]);
    pthread_cond_destroy(&p->given);
    pthread_cond_destroy(&p->changed);
    pthread_mutex_destroy(&p->lock);
    cs_free(p);
}

/* One that is free, or the right to open one; whether it answered a moment ago. */
static enum cs_rc reserve(struct dbpool *p, struct cs_db **out, bool *fresh, struct cs_err *err)
{
    const int64_t until = cs_monotonic_ms() + WAIT_S * 1000;
    enum cs_rc rc = CS_OK;
    bool waits = true;
    pthread_mutex_lock(&p->lock);
    while (!p->away && p->n_idle == 0 && p->n_open == MAX_CONNECTIONS && waits)
        waits = cs_cond_wait(&p->given, &p->lock, until);
    *out = NULL;
    if (p->away)
        rc = cs_err_code(err, CS_RETRY, p->why.code, "%s", p->why.msg);
    else if (p->n_idle > 0)
        *out = p->idle[--p->n_idle];
    else if (p->n_open < MAX_CONNECTIONS)
        p->n_open++;
    else
        rc = cs_err_code(err, CS_RETRY, "db.busy", "all database connections are in use");
    *fresh = *out != NULL && cs_monotonic_ms() - p->answered_ms[p->n_idle] < FRESH_MS;
    pthread_mutex_unlock(&p->lock);
    return rc;
}

static void drop(struct dbpool *p, struct cs_db *db)
{
    cs_db_close(db);
    pthread_mutex_lock(&p->lock);
    p->n_open--;
    pthread_cond_signal(&p->given);
    pthread_mutex_unlock(&p->lock);
}

enum cs_rc dbpool_take(struct dbpool *p, struct cs_db **out, struct cs_err *err)
{
    struct cs_db *db = NULL;
    struct cs_err why = {0};
    bool fresh = false;
    CS_TRY(reserve(p, &db, &fresh, err));
    if (fresh) {
        *out = db;
        return CS_OK;
    }
    /* A server that was away and came back is found by the ping, not by a caller's statement. */
    const enum cs_rc rc = db == NULL ? cs_db_open(&p->o, &db, &why) : cs_db_ping(db, &why);
    if (rc == CS_RETRY)
        went_away(p, &why);
    if (rc != CS_OK) {
        drop(p, db);
        if (err != NULL)
            *err = why;
        return rc;
    }
    *out = db;
    return CS_OK;
}

void dbpool_give(struct dbpool *p, struct cs_db *db)
{
    if (db == NULL)
        return;
    pthread_mutex_lock(&p->lock);
    p->answered_ms[p->n_idle] = cs_db_connected(db) ? cs_monotonic_ms() : 0;
    p->idle[p->n_idle++] = db;
    pthread_cond_signal(&p->given);
    pthread_mutex_unlock(&p->lock);
}

void dbpool_release(struct dbpool *p, struct cs_db **db)
{
    dbpool_give(p, *db);
    *db = NULL;
}
