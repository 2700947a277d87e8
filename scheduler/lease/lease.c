/* Issues leases; see lease.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "lease.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "connections/connections.h"
#include "deny_list.h"
#include "forged_registry.h"
#include "lease_contents.h"
#include "lease_issue.h"
#include "lease_scopes.h"
#include "trust/registry_record.h"

#include <errno.h>
#include <stdatomic.h>
#include <string.h>
#include <time.h>

enum { RECORDS = 128, ARENA = 8 << 20, LOG_EVERY_MS = 10000 };

struct leases {
    struct sched *s;
    struct lease_issuer issuer; /* owns its database connection, arena and deny list */
    struct cs_opener *opener;
    struct cs_kafka_consumer *consumer;
    int64_t due_ms;  /* monotonic: when the next lease is due */
    char said[40];   /* the code of the last logged error */
    int64_t said_ms; /* monotonic: when that error may be logged again */
    atomic_ullong epoch;
    struct cs_trust *trust;
    struct cs_signing_key *key;
    unsigned judged; /* generation of the trust registry that the deny list was built with */
    pthread_mutex_t standing_lock; /* this thread changes the deny list, and others read it */
    atomic_bool registry_changed;
    pthread_t thread;
    bool running;
    atomic_bool stop;
};

void leases_own(struct leases *l, uint64_t epoch)
{
    if (l != NULL)
        atomic_store(&l->epoch, epoch);
}

bool leases_is_frozen(struct leases *l, const struct cs_scope *scope)
{
    if (l == NULL)
        return false;
    pthread_mutex_lock(&l->standing_lock);
    const struct restriction *r = deny_list_find(l->issuer.standing, scope);
    const bool frozen = r != NULL && r->kind == RESTRICTION_FREEZE;
    pthread_mutex_unlock(&l->standing_lock);
    return frozen;
}

bool leases_registry_changed(struct leases *l)
{
    return l != NULL && atomic_exchange(&l->registry_changed, false);
}

/* --- reading cs.config ------------------------------------------------------------------------ */

static void apply_record(struct leases *l, const struct cs_record *r)
{
    struct cs_err err = {0};
    struct cs_event e;
    const bool skipped = cs_is_padding(r->key, r->value) ||
                         cs_registry_record_is_bare(r->topic, r->value, l->issuer.arena);
    enum cs_rc rc =
        skipped ? CS_OK
                : cs_open(l->opener, r->value, r->topic, r->partition, l->issuer.arena, &e, &err);
    if (rc == CS_OK && !skipped && strcmp(e.type->name, "cs.config.ConfigChanged") == 0) {
        pthread_mutex_lock(&l->standing_lock);
        rc = deny_list_apply(l->issuer.standing, l->trust,
                             (const Cs__Config__ConfigChanged *)e.message, &err);
        pthread_mutex_unlock(&l->standing_lock);
    }
    if (rc != CS_OK)
        cs_log_error("config.ignored", CS_KS("topic", r->topic), CS_KI("offset", r->offset),
                     CS_KS("code", err.code), CS_KERR(&err));
    if (forged_registry_quarantine(l->s->bus, l->trust, r, l->issuer.arena, &err) != CS_OK)
        cs_log_error("record.not_quarantined", CS_KS("topic", r->topic), CS_KI("offset", r->offset),
                     CS_KERR(&err));
    atomic_store(&l->s->lease.config_changed, true); /* the record may unblock waiting requests */
    l->issuer.head = r->offset + 1;
    cs_arena_reset(l->issuer.arena);
}

/* --- issuing ---------------------------------------------------------------------------------- */

static void log_failure(struct leases *l, const struct cs_err *err)
{
    const int64_t now = cs_monotonic_ms();
    if (now < l->said_ms && strcmp(l->said, err->code) == 0)
        return;
    l->said_ms = now + LOG_EVERY_MS;
    cs_ignore(cs_strf(l->said, sizeof(l->said), NULL, "%s", err->code), "a longer code is cut");
    cs_log_warn("lease.withheld", CS_KS("code", err->code), CS_KERR(err));
}

/* Refreshes this thread's copy of the trust registry. Lifting a freeze may depend on an
 * administrator who was added a moment ago. */
static void refresh_trust(struct leases *l)
{
    cs_reloader_poll_now(l->s->live);
    cs_trust_free(l->trust);
    cs_signing_key_free(l->key);
    l->trust = cs_reloader_trust(l->s->live);
    l->issuer.key = l->key = cs_reloader_key(l->s->live);
    l->issuer.registry_version = cs_trust_least(l->trust);
}

/* Rebuilds the deny list after the trust registry changes. A record that was valid before may no
 * longer be, such as a thaw signed with an administrator key that is now revoked. All of
 * cs.config is read again, and no lease is issued until that is done. */
static void rebuild_after_registry_change(struct leases *l)
{
    struct cs_err err = {0};
    const struct cs_bus_consumer *c = l->issuer.in;
    const unsigned now = cs_reloader_generation(l->s->live);
    int64_t low = 0;
    int64_t high = 0;
    if (now == l->judged || !CS_GUARD("scheduler-judges-again"))
        return;
    struct deny_list *fresh = deny_list_new();
    if (fresh == NULL || c->watermarks(c->self, "cs.config", 0, &low, &high, &err) != CS_OK ||
        c->seek(c->self, "cs.config", 0, low, &err) != CS_OK) {
        log_failure(l, &err);
        deny_list_free(fresh);
        return;
    }
    pthread_mutex_lock(&l->standing_lock);
    deny_list_free(l->issuer.standing);
    l->issuer.standing = fresh;
    pthread_mutex_unlock(&l->standing_lock);
    atomic_store(&l->registry_changed, true);
    l->issuer.head = low;
    l->judged = now;
}

/* --- the thread ------------------------------------------------------------------------------- */

/* Polls cs.config once, waiting at most until the next lease is due, and applies the records.
 * Returns their number. */
static size_t poll_config(struct leases *l)
{
    static struct cs_record records[RECORDS]; /* only this thread uses it */
    struct cs_err err = {0};
    size_t n = 0;
    rebuild_after_registry_change(l);
    const int64_t left = l->due_ms - cs_monotonic_ms();
    if (l->issuer.in->poll(l->issuer.in->self, records, RECORDS, left > 0 ? (int)left : 0, &n,
                           &err) != CS_OK)
        log_failure(l, &err);
    refresh_trust(l);
    if (l->issuer.complete && !CS_GUARD("scheduler-lease-follows"))
        return 0; /* negative control: ignore all records after the first complete lease */
    for (size_t i = 0; i < n; i++)
        apply_record(l, &records[i]);
    return n;
}

static void try_issue(struct leases *l, bool more_may_come)
{
    struct cs_err err = {0};
    const uint64_t epoch = atomic_load(&l->epoch);
    /* Most leases need no scopes, so a failure here does not withhold the lease. An attempt that
     * only catches up with cs.config uses the scopes of the attempt before it. */
    if (epoch != 0 && l->issuer.target_ms == 0 &&
        lease_scopes_collect(l->issuer.db, &l->issuer.contents, &err) != CS_OK)
        log_failure(l, &err);
    const enum cs_rc rc = epoch == 0 ? CS_OK : lease_issue(&l->issuer, epoch, &err);
    if (rc != CS_OK)
        log_failure(l, &err);
    /* If the reader is behind and records are arriving, retry at once. Otherwise wait one
     * interval. */
    l->due_ms = cs_monotonic_ms() + (rc == CS_RETRY && more_may_come ? 1 : LEASE_EVERY_MS);
    cs_arena_reset(l->issuer.arena);
}

static void issue_loop(struct leases *l)
{
    while (!atomic_load(&l->stop)) {
        const size_t n = poll_config(l);
        /* A full batch means that more records wait, so an attempt would only cost a query. */
        const bool replaying = n == RECORDS && !l->issuer.complete;
        if (!replaying && cs_monotonic_ms() >= l->due_ms)
            try_issue(l, n > 0);
    }
}

static enum cs_rc open_all(struct leases *l, struct cs_err *err)
{
    const struct cs_options *o = l->s->options;
    const struct cs_bus_position p = {.topic = "cs.config", .start = CS_BUS_BEGINNING};
    const struct cs_kafka_options k = cs_connection_kafka(o, "countersign-scheduler-leases");
    if (l->issuer.db == NULL)
        CS_TRY(sched_open_database(l->s, &l->issuer.db, err));
    if (l->consumer == NULL)
        CS_TRY(cs_kafka_consumer_assign(&k, &p, 1, &l->consumer, err));
    l->issuer.in = cs_kafka_consumer_port(l->consumer);
    return CS_OK;
}

static void *lease_thread(void *arg)
{
    struct leases *l = arg;
    const struct timespec turn = {.tv_nsec = LEASE_EVERY_MS * 1000000L};
    struct cs_err err = {0};
    while (!atomic_load(&l->stop) && open_all(l, &err) != CS_OK) {
        log_failure(l, &err);
        nanosleep(&turn, NULL);
    }
    if (!atomic_load(&l->stop))
        issue_loop(l);
    return NULL;
}

enum cs_rc leases_start(struct sched *s, struct leases **out, struct cs_err *err)
{
    struct leases *l = cs_calloc(1, sizeof(*l));
    if (l == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = l;
    pthread_mutex_init(&l->standing_lock, NULL);
    atomic_store(&l->registry_changed, true);
    l->s = s;
    l->issuer.s = s;
    l->issuer.environment = cs_reloader_environment(s->live);
    l->judged = cs_reloader_generation(s->live);
    l->opener = cs_opener_follow(s->live);
    l->issuer.arena = cs_arena_new(ARENA);
    l->issuer.standing = deny_list_new();
    if (l->opener == NULL || l->issuer.arena == NULL || l->issuer.standing == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (pthread_create(&l->thread, NULL, lease_thread, l) != 0)
        return cs_err_set(err, CS_FATAL, "cannot start a thread: %s", strerror(errno));
    l->running = true;
    return CS_OK;
}

void leases_stop(struct leases *l)
{
    if (l == NULL)
        return;
    atomic_store(&l->stop, true);
    if (l->running)
        pthread_join(l->thread, NULL);
    cs_kafka_consumer_close(l->consumer);
    cs_db_close(l->issuer.db);
    cs_opener_free(l->opener);
    cs_trust_free(l->trust);
    cs_signing_key_free(l->key);
    cs_arena_free(l->issuer.arena);
    deny_list_free(l->issuer.standing);
    lease_contents_done(&l->issuer.contents);
    pthread_mutex_destroy(&l->standing_lock);
    cs_free(l);
}
