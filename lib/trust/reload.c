/* Reloads the trust registry and the service's key; see reload.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/reload.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "codec/message.h"

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>

enum { POLL_MS = 1000 };

struct cs_metric cs_trust_metrics[] = {{"cs_trust_registry_version",
                                        CS_GAUGE,
                                        {NULL},
                                        "Version of the trust registry that this daemon uses.",
                                        NULL},
                                       {NULL, CS_GAUGE, {NULL}, NULL, NULL}};

/* Identifies a version of a file. Files are replaced by rename, so at least one member changes. */
struct file_stamp {
    dev_t device;
    ino_t inode;
    struct timespec modified;
    off_t size;
};

struct cs_reloader {
    struct cs_buf root_text;
    char *registry_path;
    char *key_path;
    char *saved_path; /* NULL: nothing is saved */
    struct cs_registry_source source;
    char *environment;
    enum cs_role role;
    char *pool;
    atomic_uint generation;
    atomic_llong next_look_ms; /* monotonic */
    pthread_mutex_t lock;      /* guards everything below */
    struct cs_trust *trust;
    /* Every accepted registry, oldest first. Only the root key can make this list grow. */
    struct cs_trust **history;
    size_t n_accepted;
    struct file_stamp registry_stamp; /* the file last accepted or permanently rejected */
    struct cs_signing_key *key;
    struct file_stamp key_stamp;
    struct file_stamp complained; /* the key file whose rejection has been logged */
    bool told_invalid;            /* the current key's invalidity has been logged */
};

static bool stamp_of(const char *path, struct file_stamp *out)
{
    struct stat st;
    memset(out, 0, sizeof(*out));
    if (stat(path, &st) != 0)
        return false;
    *out = (struct file_stamp){
        .device = st.st_dev, .inode = st.st_ino, .modified = st.st_mtim, .size = st.st_size};
    return true;
}

static bool same_stamp(const struct file_stamp *a, const struct file_stamp *b)
{
    return a->device == b->device && a->inode == b->inode && a->size == b->size &&
           a->modified.tv_sec == b->modified.tv_sec && a->modified.tv_nsec == b->modified.tv_nsec;
}

static enum cs_rc load_registry(const struct cs_reloader *l, const char *path,
                                struct cs_trust **out, struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(CS_ENVELOPE_MAX);
    CS_TRY(cs_file_read(path, &bytes, err));
    if (cs_trust_parse(cs_buf_view(&l->root_text), cs_buf_view(&bytes), out, err) != CS_OK)
        return cs_err_wrap(err, "%s", path);
    return CS_OK;
}

/* Rejects a rollback. An attacker who stole an old key would want to restore a registry that
 * still lists it. */
static enum cs_rc check_newer(const struct cs_reloader *l, const struct cs_trust *fresh,
                              const char *origin, struct cs_err *err)
{
    const uint64_t now = cs_trust_version(l->trust);
    const uint64_t then = cs_trust_version(fresh);
    if (CS_GUARD("trust-no-way-back") && then < now)
        return cs_err_code(err, CS_DENIED, "trust.older",
                           "%s went back from version %llu to %llu and is ignored; copy the newest "
                           "registry.bin to this machine",
                           origin, (unsigned long long)now, (unsigned long long)then);
    if (then == now &&
        !cs_bytes_eq(cs_trust_registry_envelope(fresh), cs_trust_registry_envelope(l->trust)))
        return cs_err_code(err, CS_DENIED, "trust.older",
                           "%s differs from the loaded trust registry but has the same version "
                           "%llu, so it is ignored; sign a higher version with the root key",
                           origin, (unsigned long long)now);
    return CS_OK;
}

static enum cs_rc use_registry(struct cs_reloader *l, struct cs_trust *fresh, struct cs_err *err)
{
    struct cs_trust **longer = cs_realloc(l->history, l->n_accepted + 1, sizeof(struct cs_trust *));
    if (longer == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory for a trust registry");
    l->history = longer;
    l->history[l->n_accepted++] = cs_trust_ref(fresh);
    cs_trust_free(l->trust);
    l->trust = cs_trust_ref(fresh);
    l->told_invalid = false;
    atomic_fetch_add(&l->generation, 1);
    cs_metric_set(&cs_trust_metrics[0], CS_NO_LABEL, (int64_t)cs_trust_version(fresh));
    return CS_OK;
}

/* Replaces the current registry if 'fresh' is a valid successor. */
static enum cs_rc accept_registry(struct cs_reloader *l, struct cs_trust *fresh, const char *origin,
                                  struct cs_err *err)
{
    CS_TRY(check_newer(l, fresh, origin, err));
    if (cs_trust_version(fresh) == cs_trust_version(l->trust))
        return CS_OK;
    CS_TRY(cs_trust_follows(l->trust, fresh, err));
    CS_TRY(use_registry(l, fresh, err));
    cs_log_info("trust.changed", CS_KI("version", cs_trust_version(fresh)), CS_KS("from", origin));
    return CS_OK;
}

static void reload_registry(struct cs_reloader *l)
{
    CS_AUTO(cs_trust) fresh = NULL;
    struct cs_err err = {0};
    struct file_stamp now;
    if (!stamp_of(l->registry_path, &now) || same_stamp(&now, &l->registry_stamp))
        return;
    enum cs_rc rc = load_registry(l, l->registry_path, &fresh, &err);
    if (rc == CS_OK)
        rc = accept_registry(l, fresh, l->registry_path, &err);
    if (rc != CS_RETRY && rc != CS_NOMEM)
        l->registry_stamp = now;
    if (rc != CS_OK)
        cs_log_error("trust.refused", CS_KS("code", err.code), CS_KERR(&err));
}

/* Several processes may share the file, and another one may have saved a newer version. */
static void save_registry(const struct cs_reloader *l)
{
    CS_AUTO(cs_trust) saved = NULL;
    struct cs_err err = {0};
    const struct cs_bytes envelope = cs_trust_registry_envelope(l->trust);
    if (l->saved_path == NULL || (load_registry(l, l->saved_path, &saved, &err) == CS_OK &&
                                  cs_trust_version(saved) >= cs_trust_version(l->trust)))
        return;
    if (cs_file_write_atomic(l->saved_path, envelope.ptr, envelope.len, 0644, &err) != CS_OK)
        cs_log_warn("trust.not_saved", CS_KERR(&err));
}

/* Checks that the current registry lists the key as valid for this service's role and pool. */
static enum cs_rc check_service_key(const struct cs_reloader *l, const struct cs_signing_key *key,
                                    struct cs_err *err)
{
    struct cs_trust_key known;
    if (cs_trust_service_key(l->trust, cs_signing_key_id(key), cs_now_ms(), &known, err) != CS_OK)
        return cs_err_wrap(err, "%s, checked against trust registry version %llu", l->key_path,
                           (unsigned long long)cs_trust_version(l->trust));
    if (known.role != l->role || strcmp(known.pool, l->pool) != 0)
        return cs_err_code(err, CS_DENIED, "trust.wrong_role",
                           "the trust registry lists %s as the key of %s%s%s, but this service is "
                           "%s%s%s; install the correct key file",
                           l->key_path, cs_role_name(known.role),
                           known.pool[0] != '\0' ? " of pool " : "", known.pool,
                           cs_role_name(l->role), l->pool[0] != '\0' ? " of pool " : "", l->pool);
    return CS_OK;
}

static void reload_key(struct cs_reloader *l)
{
    CS_AUTO(cs_signing_key) fresh = NULL;
    struct cs_err err = {0};
    struct file_stamp now;
    if (!stamp_of(l->key_path, &now) || same_stamp(&now, &l->key_stamp))
        return;
    enum cs_rc rc = cs_signing_key_load(l->key_path, NULL, &fresh, &err);
    if (rc == CS_OK)
        rc = check_service_key(l, fresh, &err);
    if (rc != CS_OK) { /* retried later: a registry that lists it may still arrive */
        if (!same_stamp(&now, &l->complained))
            cs_log_warn("trust.key_waits", CS_KS("code", err.code), CS_KERR(&err));
        l->complained = now;
        return;
    }
    l->key_stamp = now;
    const bool other = strcmp(cs_signing_key_id(fresh), cs_signing_key_id(l->key)) != 0;
    cs_signing_key_free(l->key);
    l->key = CS_STEAL(fresh);
    l->told_invalid = false;
    if (other)
        cs_log_info("trust.key_changed", CS_KS("key", cs_signing_key_id(l->key)));
}

static void log_if_key_invalid(struct cs_reloader *l)
{
    struct cs_err err = {0};
    if (l->told_invalid || check_service_key(l, l->key, &err) == CS_OK)
        return;
    l->told_invalid = true;
    cs_log_error("trust.key_invalid", CS_KS("code", err.code), CS_KERR(&err),
                 CS_KS("then", "other services now reject the events that this process signs; give "
                               "it a new key with 'countersign trust rotate'"));
}

bool cs_reloader_key_is_listed(struct cs_reloader *l)
{
    struct cs_err err = {0};
    return cs_reloader_check_key(l, &err) == CS_OK || strcmp(err.code, "trust.unknown_key") != 0;
}

enum cs_rc cs_reloader_check_key(struct cs_reloader *l, struct cs_err *err)
{
    pthread_mutex_lock(&l->lock);
    const enum cs_rc rc = check_service_key(l, l->key, err);
    pthread_mutex_unlock(&l->lock);
    return rc;
}

void cs_reloader_offer(struct cs_reloader *l, struct cs_bytes envelope, const char *origin)
{
    CS_AUTO(cs_trust) fresh = NULL;
    struct cs_err err = {0};
    enum cs_rc rc = cs_trust_parse(cs_buf_view(&l->root_text), envelope, &fresh, &err);
    pthread_mutex_lock(&l->lock);
    const uint64_t before = cs_trust_version(l->trust);
    if (rc == CS_OK && cs_trust_version(fresh) >= before)
        rc = accept_registry(l, fresh, origin, &err);
    if (cs_trust_version(l->trust) > before)
        save_registry(l);
    pthread_mutex_unlock(&l->lock);
    if (rc != CS_OK)
        cs_log_error("trust.refused", CS_KS("code", err.code), CS_KS("from", origin),
                     CS_KERR(&err));
}

struct cs_trust *cs_reloader_successor(struct cs_reloader *l, uint64_t version)
{
    struct cs_trust *found = NULL;
    pthread_mutex_lock(&l->lock);
    for (size_t i = 0; found == NULL && i < l->n_accepted; i++) {
        if (cs_trust_version(l->history[i]) > version)
            found = cs_trust_ref(l->history[i]);
    }
    pthread_mutex_unlock(&l->lock);
    return found;
}

void cs_reloader_set_source(struct cs_reloader *l, const struct cs_registry_source *source)
{
    l->source = *source;
}

enum cs_rc cs_reloader_sync(struct cs_reloader *l, struct cs_err *err)
{
    const enum cs_rc rc = l->source.sync == NULL ? CS_OK : l->source.sync(l->source.self, err);
    cs_reloader_poll_now(l); /* afterward, because a new key file may wait for that registry */
    return rc;
}

enum cs_rc cs_reloader_retry_if_newer(struct cs_reloader *l, const struct cs_trust *used,
                                      struct cs_err *err)
{
    CS_TRY(cs_reloader_sync(l, err));
    CS_AUTO(cs_trust) newer = cs_reloader_successor(l, cs_trust_version(used));
    if (newer == NULL)
        return CS_OK;
    return cs_err_code(err, CS_RETRY, "trust.superseded",
                       "trust registry version %llu has just arrived; the check will be repeated",
                       (unsigned long long)cs_trust_version(newer));
}

void cs_reloader_poll_now(struct cs_reloader *l)
{
    pthread_mutex_lock(&l->lock);
    reload_registry(l);
    reload_key(l);
    log_if_key_invalid(l);
    pthread_mutex_unlock(&l->lock);
}

void cs_reloader_poll(struct cs_reloader *l)
{
    const long long now = cs_monotonic_ms();
    long long due = atomic_load(&l->next_look_ms);
    if (now >= due && atomic_compare_exchange_strong(&l->next_look_ms, &due, now + POLL_MS))
        cs_reloader_poll_now(l);
}

unsigned cs_reloader_generation(const struct cs_reloader *l)
{
    return atomic_load(&l->generation);
}

struct cs_trust *cs_reloader_trust(struct cs_reloader *l)
{
    cs_reloader_poll(l);
    pthread_mutex_lock(&l->lock);
    struct cs_trust *t = cs_trust_ref(l->trust);
    pthread_mutex_unlock(&l->lock);
    return t;
}

struct cs_signing_key *cs_reloader_key(struct cs_reloader *l)
{
    cs_reloader_poll(l);
    pthread_mutex_lock(&l->lock);
    struct cs_signing_key *k = cs_signing_key_ref(l->key);
    pthread_mutex_unlock(&l->lock);
    return k;
}

const char *cs_reloader_environment(const struct cs_reloader *l)
{
    return l->environment;
}

/* The saved registry passed cs_trust_follows() when it was accepted, perhaps by way of versions
 * that are gone now. So it is not compared with the configured file again. */
static void load_saved(struct cs_reloader *l)
{
    CS_AUTO(cs_trust) saved = NULL;
    struct cs_err err = {0};
    if (l->saved_path == NULL || !CS_GUARD("trust-saved-registry"))
        return;
    enum cs_rc rc = load_registry(l, l->saved_path, &saved, &err);
    if (rc == CS_OK && cs_trust_version(saved) > cs_trust_version(l->trust))
        rc = use_registry(l, saved, &err);
    if (rc != CS_OK && rc != CS_NOT_FOUND)
        cs_log_error("trust.refused", CS_KS("code", err.code), CS_KERR(&err));
}

static enum cs_rc load_first(struct cs_reloader *l, const struct cs_reloader_options *o,
                             struct cs_err *err)
{
    CS_AUTO(cs_trust) first = NULL;
    CS_TRY(cs_file_read(o->root_path, &l->root_text, err));
    stamp_of(l->registry_path, &l->registry_stamp);
    CS_TRY(load_registry(l, l->registry_path, &first, err));
    CS_TRY(use_registry(l, first, err));
    load_saved(l);
    stamp_of(l->key_path, &l->key_stamp);
    CS_TRY(cs_signing_key_load(l->key_path, NULL, &l->key, err));
    if (!o->allow_unlisted_key || cs_reloader_key_is_listed(l))
        CS_TRY(check_service_key(l, l->key, err));
    else
        l->told_invalid = true; /* the caller reports it if no registry lists the key */
    l->environment = cs_strdup(cs_trust_environment(l->trust));
    return l->environment != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

enum cs_rc cs_reloader_open(const struct cs_reloader_options *o, struct cs_reloader **out,
                            struct cs_err *err)
{
    CS_AUTO(cs_reloader) l = cs_calloc(1, sizeof(*l));
    if (l == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    pthread_mutex_init(&l->lock, NULL);
    atomic_init(&l->generation, 0);
    l->root_text = CS_BUF_INIT(4096);
    l->registry_path = cs_strdup(o->registry_path);
    l->key_path = cs_strdup(o->key_path);
    l->pool = cs_strdup(o->pool);
    l->role = o->role;
    l->saved_path = o->saved_path == NULL ? NULL : cs_strdup(o->saved_path);
    if (l->registry_path == NULL || l->key_path == NULL || l->pool == NULL ||
        (o->saved_path != NULL && l->saved_path == NULL))
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(load_first(l, o, err));
    *out = CS_STEAL(l);
    return CS_OK;
}

void cs_reloader_close(struct cs_reloader *l)
{
    if (l == NULL)
        return;
    if (l->source.close != NULL)
        l->source.close(l->source.self);
    for (size_t i = 0; i < l->n_accepted; i++)
        cs_trust_free(l->history[i]);
    cs_free(l->history);
    cs_trust_free(l->trust);
    cs_signing_key_free(l->key);
    cs_buf_done(&l->root_text);
    pthread_mutex_destroy(&l->lock);
    cs_free(l->registry_path);
    cs_free(l->key_path);
    cs_free(l->saved_path);
    cs_free(l->environment);
    cs_free(l->pool);
    cs_free(l);
}

void cs_reloader_freep(struct cs_reloader **l)
{
    cs_reloader_close(*l);
    *l = NULL;
}
