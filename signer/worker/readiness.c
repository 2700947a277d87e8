/* Reports unavailable keys and TSAs at once, and rechecks them periodically; see readiness.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "readiness.h"

#include "base/clock.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/str.h"
#include "base/uuid.h"
#include "codec/field.h"

#include <string.h>

enum {
    KEYS = 16,
    LABEL = 128,
    SPKI = 32,
    WHY = 512, /* the maximum length of an error message */
    RECHECK_MS = 30000,
    CONNECT_MS = 1000, /* until the key daemon service has answered once */
    WANTED_MS = 300000 /* a problem that no job has hit for this long is dropped */
};

struct key_problem {
    char organization_id[CS_UUID_TEXT];
    char label[LABEL];
    uint8_t spki[SPKI];
    bool token; /* the whole HSM token is unavailable or rejects its PIN */
    char why[WHY];
    int64_t wanted_ms; /* monotonic: when a job last needed the key */
};

struct missing {
    struct worker *w;
    pthread_mutex_t lock; /* guards the members before 'thread' */
    struct key_problem keys[KEYS];
    size_t n;
    char module[WHY];         /* why the PKCS #11 module cannot start; "": no problem */
    int64_t no_timestamps_ms; /* monotonic: when a job last got no timestamp; 0: no problem */
    struct cs_periodic *thread;
    bool ticked; /* used only by the thread */
};

/* --- updating /readyz; the caller holds the lock ---------------------------------------------- */

static void report_check(struct missing *m, const char *part, bool token)
{
    char text[WHY] = "";
    size_t n = 0;
    if (token && m->module[0] != '\0') {
        cs_app_tell(m->w->app, part, false, m->module);
        return;
    }
    for (size_t i = 0; i < m->n; i++) {
        if (m->keys[i].token == token && n++ == 0)
            cs_str_cut(text, sizeof(text), m->keys[i].why);
    }
    if (n > 1 && !token) {
        char more[sizeof(text)];
        cs_ignore(cs_strf(more, sizeof(more), NULL, "%zu keys; %.480s", n, text), "it fits");
        memcpy(text, more, sizeof(text));
    }
    cs_app_tell(m->w->app, part, n == 0, text);
}

static void report_key_checks(struct missing *m)
{
    report_check(m, "keys", false);
    report_check(m, "token", true);
}

/* Removes the key's entry and, if 'token' is set, all entries that blame the HSM token. */
static void remove_problem(struct missing *m, const struct key_problem *key, bool token)
{
    size_t kept = 0;
    for (size_t i = 0; i < m->n; i++) {
        const bool same = strcmp(m->keys[i].label, key->label) == 0 &&
                          strcmp(m->keys[i].organization_id, key->organization_id) == 0;
        if (!same && !(token && m->keys[i].token))
            m->keys[kept++] = m->keys[i];
    }
    m->n = kept;
}

static void clear_problem(struct missing *m, const struct key_problem *key)
{
    pthread_mutex_lock(&m->lock);
    if (m->n > 0 || m->module[0] != '\0') {
        m->module[0] = '\0';
        remove_problem(m, key, true);
        report_key_checks(m);
    }
    pthread_mutex_unlock(&m->lock);
}

/* --- outcomes of jobs ------------------------------------------------------------------------- */

void readiness_report_module(struct missing *m, const struct cs_err *why)
{
    if (strcmp(why->code, "keys.module") != 0 && strcmp(why->code, "keyd.unlisted_key") != 0)
        return;
    pthread_mutex_lock(&m->lock);
    cs_ignore(cs_strf(m->module, sizeof(m->module), NULL, "%.20s: %.480s", why->code, why->msg),
              "the buffer is large enough");
    report_key_checks(m);
    pthread_mutex_unlock(&m->lock);
}

static bool is_key_error(const struct cs_err *why, bool *token)
{
    static const char *const tokens[] = {"keys.pin_", "keys.operator", "keys.token",
                                         "keys.timeout"};
    *token = false;
    for (size_t i = 0; i < sizeof(tokens) / sizeof(tokens[0]); i++)
        *token = *token || cs_str_starts(why->code, tokens[i]);
    return *token || strcmp(why->code, "keys.not_found") == 0 ||
           strcmp(why->code, "keyd.other_key") == 0;
}

static void record_problem(struct missing *m, const struct key_problem *key,
                           const struct cs_err *why)
{
    struct key_problem problem = *key;
    readiness_report_module(m, why);
    if (!is_key_error(why, &problem.token))
        return;
    cs_str_cut(problem.why, sizeof(problem.why), why->msg);
    pthread_mutex_lock(&m->lock);
    remove_problem(m, key, false);
    if (m->n < KEYS)
        m->keys[m->n++] = problem;
    report_key_checks(m);
    pthread_mutex_unlock(&m->lock);
}

void readiness_report_key(struct missing *m, const char *organization_id, const char *label,
                          struct cs_bytes spki_sha256, const struct cs_err *why)
{
    struct key_problem key = {.wanted_ms = cs_monotonic_ms()};
    if (spki_sha256.len != SPKI ||
        cs_strf(key.label, sizeof(key.label), NULL, "%s", label) != CS_OK)
        return;
    memcpy(key.spki, spki_sha256.ptr, SPKI);
    cs_str_cut(key.organization_id, sizeof(key.organization_id), organization_id);
    if (why == NULL)
        clear_problem(m, &key);
    else
        record_problem(m, &key, why);
}

static void record_tsa_status(struct missing *m, int64_t since_ms, const char *why)
{
    pthread_mutex_lock(&m->lock);
    if (since_ms != 0 || m->no_timestamps_ms != 0)
        cs_app_tell(m->w->app, "timestamps", since_ms == 0, why);
    m->no_timestamps_ms = since_ms;
    pthread_mutex_unlock(&m->lock);
}

void readiness_report_timestamp(struct missing *m, const struct cs_err *why)
{
    record_tsa_status(m, why == NULL ? 0 : cs_monotonic_ms(), why == NULL ? "" : why->msg);
}

/* --- periodic rechecks ------------------------------------------------------------------------ */

/* This does not retry a rejected PIN: keyd returns the error without calling the HSM token until
 * an operator resumes it. */
static void recheck_key(struct missing *m, const struct key_problem *problem)
{
    struct cs_err err = {0};
    const struct keyd_question q = {.request_id = "",
                                    .job_id = "",
                                    .organization_id = problem->organization_id,
                                    .label = problem->label,
                                    .spki_sha256 = cs_bytes(problem->spki, SPKI),
                                    .anew = true};
    const bool wanted = cs_monotonic_ms() - problem->wanted_ms < WANTED_MS;
    if (wanted && keyd_client_look(m->w->keyd, &q, &err) != CS_OK) {
        record_problem(m, problem, &err);
        return;
    }
    cs_log_info(wanted ? "key.found" : "key.unwanted", CS_KS("key", problem->label));
    pthread_mutex_lock(&m->lock);
    remove_problem(m, problem, wanted);
    report_key_checks(m);
    pthread_mutex_unlock(&m->lock);
}

/* Returns false if the key daemon service was unavailable or still waits for a trust registry, so
 * that nothing was checked. */
static bool check_module(struct missing *m)
{
    struct cs_err err = {0};
    if (keyd_client_start_module(m->w->keyd, &err) != CS_OK) {
        readiness_report_module(m, &err);
        return strcmp(err.code, "keyd.unavailable") != 0 &&
               strcmp(err.code, "keyd.unlisted_key") != 0;
    }
    pthread_mutex_lock(&m->lock);
    m->module[0] = '\0';
    report_key_checks(m);
    pthread_mutex_unlock(&m->lock);
    return true;
}

static void recheck_tsa(struct missing *m, int64_t since_ms)
{
    CS_AUTO_BUF token = CS_BUF_INIT(1 << 16);
    struct cs_err err = {0};
    const char *authority = NULL;
    int64_t time_ms = 0;
    const bool resolved = cs_monotonic_ms() - since_ms > WANTED_MS ||
                          cs_tsa_stamp(m->w->tsa, cs_bytes_str("is anybody there?"), &token,
                                       &time_ms, &authority, &err) == CS_OK;
    record_tsa_status(m, resolved ? 0 : since_ms, err.msg);
}

static void recheck_all(struct missing *m)
{
    struct key_problem keys[KEYS];
    pthread_mutex_lock(&m->lock);
    const size_t n = m->n;
    const int64_t no_timestamps_ms = m->no_timestamps_ms;
    const bool module_failed = m->module[0] != '\0';
    memcpy(keys, m->keys, sizeof(keys));
    pthread_mutex_unlock(&m->lock);
    if (module_failed)
        check_module(m);
    for (size_t i = 0; i < n; i++)
        recheck_key(m, &keys[i]);
    if (no_timestamps_ms != 0)
        recheck_tsa(m, no_timestamps_ms);
}

static int64_t recheck_tick(void *arg)
{
    struct missing *m = arg;
    if (m->ticked)
        recheck_all(m);
    else
        m->ticked = check_module(m);
    return m->ticked ? RECHECK_MS : CONNECT_MS;
}

enum cs_rc readiness_start(struct worker *w, struct missing **out, struct cs_err *err)
{
    struct missing *m = cs_calloc(1, sizeof(*m));
    if (m == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = m;
    m->w = w;
    pthread_mutex_init(&m->lock, NULL);
    report_key_checks(m);
    cs_app_tell(w->app, "timestamps", true, "");
    return cs_periodic_start(recheck_tick, m, &m->thread, err);
}

void readiness_stop(struct missing *m)
{
    if (m == NULL)
        return;
    cs_periodic_stop(m->thread);
    pthread_mutex_destroy(&m->lock);
    cs_free(m);
}
