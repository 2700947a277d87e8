/* Tests the artifact store, the sandbox and the key daemon; see self_test.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "self_test.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/str.h"
#include "base/wait.h"
#include "keyd_socket.h"
#include "keyd_state.h"
#include "sandbox_test.h"
#include "trust/installation.h"

#include <string.h>

enum { RETRY_MS = 1000 };
enum part { STORE, SANDBOX, KEYD, PARTS };

struct result {
    bool passed;
    int64_t tested_ms;  /* monotonic; 0: never */
    int64_t failing_ms; /* monotonic: the last time at which the part was considered failing */
    struct cs_err why;  /* of the last failure */
};

struct self_test {
    struct worker *w;
    char installation[CS_INSTALLATION_ID_TEXT];
    pthread_mutex_t lock; /* guards results */
    pthread_cond_t changed;
    struct result results[PARTS];
    struct cs_periodic *thread;
};

static enum cs_rc test_store(const struct self_test *t, struct cs_err *err)
{
    return cs_blobs_check(t->w->blobs, t->installation, err);
}

static enum cs_rc test_sandbox(const struct self_test *t, struct cs_err *err)
{
    CS_TRY(sandbox_test(t->w->parser_path, err));
    return sandbox_test(t->w->digest_path, err);
}

static bool uses_keyd_service(const struct self_test *t)
{
    return cs_option_text(t->w->options, "keyd.socket")[0] != '\0';
}

static enum cs_rc test_keyd(const struct self_test *t, struct cs_err *err)
{
    CS_AUTO_FD connection = -1;
    if (!uses_keyd_service(t))
        return keyd_state_check(t->w->options, err);
    return keyd_socket_connect(cs_option_text(t->w->options, "keyd.socket"), t->w->pool,
                               &connection, err);
}

static const struct {
    const char *check; /* its name in /readyz */
    int64_t every_ms;  /* while it passes */
    enum cs_rc (*test)(const struct self_test *t, struct cs_err *err);
} parts[PARTS] = {[STORE] = {"artifacts", 10000, test_store},
                  [SANDBOX] = {"sandbox", 300000, test_sandbox},
                  [KEYD] = {"keyd", 2000, test_keyd}};

/* An installation that configures neither option may keep its PIN in a read-only directory. */
static bool affects_readiness(const struct self_test *t, enum part part)
{
    return part != KEYD || uses_keyd_service(t) ||
           cs_option_text(t->w->options, "keyd.state_directory")[0] != '\0';
}

static void report(const struct self_test *t, enum part part, bool passed, const char *reason)
{
    if (affects_readiness(t, part))
        cs_app_check(t->w->app, parts[part].check, passed, reason);
    else
        cs_app_tell(t->w->app, parts[part].check, passed, reason);
}

/* Runs one test, publishes the result and returns it. Only changes are logged. */
static struct result run_test(struct self_test *t, enum part part)
{
    struct cs_err why = {0};
    const bool passed = parts[part].test(t, &why) == CS_OK;
    pthread_mutex_lock(&t->lock);
    struct result *r = &t->results[part];
    const bool was_failing = r->tested_ms != 0 && !r->passed;
    if (passed && was_failing)
        cs_log_info("self_test.recovered", CS_KS("check", parts[part].check));
    if (!passed && (!was_failing || strcmp(r->why.msg, why.msg) != 0))
        cs_log_error("self_test.failed", CS_KS("check", parts[part].check), CS_KS("code", why.code),
                     CS_KERR(&why));
    r->passed = passed;
    r->tested_ms = cs_monotonic_ms();
    if (!passed || was_failing)
        r->failing_ms = r->tested_ms;
    if (!passed)
        r->why = why;
    report(t, part, passed, passed ? "" : why.msg);
    const struct result copy = *r;
    pthread_cond_broadcast(&t->changed);
    pthread_mutex_unlock(&t->lock);
    if (part == KEYD && passed && was_failing)
        queue_wake(t->w->queue, "keyd.unavailable");
    return copy;
}

/* Returns when the part's next test is due. The caller holds the lock. */
static int64_t due_ms(const struct self_test *t, enum part part)
{
    const struct result *r = &t->results[part];
    return r->tested_ms == 0 ? 0 : r->tested_ms + (r->passed ? parts[part].every_ms : RETRY_MS);
}

/* Runs the test that is due first, or returns the time until it is due. */
static int64_t run_due_test(void *arg)
{
    struct self_test *t = arg;
    enum part next = STORE;
    pthread_mutex_lock(&t->lock);
    for (enum part part = SANDBOX; part < PARTS; part++)
        next = due_ms(t, part) < due_ms(t, next) ? part : next;
    const int64_t wait_ms = due_ms(t, next) - cs_monotonic_ms();
    pthread_mutex_unlock(&t->lock);
    if (wait_ms > 0)
        return wait_ms;
    run_test(t, next);
    return 0;
}

/* A worker's own key daemon can sign without its state directory, except under hourly limits. */
static bool all_passed(const struct self_test *t)
{
    return t->results[STORE].passed && t->results[SANDBOX].passed &&
           (t->results[KEYD].passed || !uses_keyd_service(t));
}

bool self_test_wait(struct self_test *t, int64_t timeout_ms)
{
    const int64_t until = cs_monotonic_ms() + timeout_ms;
    pthread_mutex_lock(&t->lock);
    while (!all_passed(t) && cs_cond_wait(&t->changed, &t->lock, until))
        continue;
    const bool passed = all_passed(t);
    pthread_mutex_unlock(&t->lock);
    return passed || !CS_GUARD("signer-self-test-first");
}

/* A part that recovered while the job ran may still have caused its error. */
static bool part_explains(struct self_test *t, enum part part, int64_t started_ms,
                          struct cs_err *err)
{
    const struct result r = run_test(t, part);
    cs_periodic_wake(t->thread); /* a failed part is due again sooner */
    if (r.passed && r.failing_ms < started_ms)
        return false;
    *err = r.why;
    err->rc = CS_RETRY;
    return true;
}

/* A gateway that starts without its volume marks the empty mount point too. A store that lost
 * one upload still has its directories; a store without them is not mounted or not restored. */
static bool is_empty_store(const struct self_test *t, struct cs_err *err)
{
    if ((strcmp(err->code, "artifact.lost") != 0 && strcmp(err->code, "evidence.missing") != 0) ||
        cs_blobs_have_requests(t->w->blobs))
        return false;
    cs_err_code(err, CS_RETRY, "blob.not_mounted",
                "the artifact store %s holds no requests on the signer. Mount or restore it",
                cs_blobs_location(t->w->blobs));
    return true;
}

bool self_test_explains(struct self_test *t, int64_t started_ms, struct cs_err *err)
{
    if (!CS_GUARD("signer-self-test-on-error"))
        return false;
    return part_explains(t, STORE, started_ms, err) || is_empty_store(t, err) ||
           (cs_str_starts(err->code, "parser.") && part_explains(t, SANDBOX, started_ms, err));
}

enum cs_rc self_test_start(struct worker *w, struct self_test **out, struct cs_err *err)
{
    struct self_test *t = cs_calloc(1, sizeof(*t));
    if (t == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = t;
    t->w = w;
    pthread_mutex_init(&t->lock, NULL);
    cs_cond_init(&t->changed);
    CS_TRY(cs_installation_id(cs_option_text(w->options, "trust.root"), t->installation, err));
    for (enum part part = STORE; part < PARTS; part++)
        report(t, part, false, "the self-test has not finished yet");
    return cs_periodic_start(run_due_test, t, &t->thread, err);
}

void self_test_stop(struct self_test *t)
{
    if (t == NULL)
        return;
    cs_periodic_stop(t->thread);
    pthread_cond_destroy(&t->changed);
    pthread_mutex_destroy(&t->lock);
    cs_free(t);
}
