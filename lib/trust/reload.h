/* Reloads the trust registry and the service's own key when their files change, so that keys can
 * be rotated without a restart. It also accepts registries from other sources, such as Kafka
 * (topics/registry_feed.h). All functions are thread-safe unless stated otherwise. The reloader
 * has no thread of its own: callers check the files, at most once per second.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/metric.h"
#include "trust/trust.h"

struct cs_reloader;

/* The settings for cs_reloader_open(), which copies them. */
struct cs_reloader_options {
    const char *root_path; /* read once; the root never changes while the process runs */
    const char *registry_path;
    const char *key_path; /* the service's own key */
    enum cs_role role;    /* the role that the registry must give that key */
    const char *pool;     /* the key's pool, or "" if the role has none */
    /* If not NULL, an accepted registry that did not come from registry_path is saved to this
     * file. At the next start, the newer of the two files is used. */
    const char *saved_path;
    /* Open even if the registry does not list the key, because a newer one may still arrive. The
     * caller must not sign before cs_reloader_key_is_listed() returns true. */
    bool allow_unlisted_key;
};

/* The metric with the version of the current registry, for a daemon's list of metrics. */
extern struct cs_metric cs_trust_metrics[];

/* Loads the trust root, the registry and the service's key. Can fail with CS_INVALID,
 * CS_NOT_FOUND or CS_DENIED ("trust.bad_signature", "trust.unknown_key", "trust.revoked_key",
 * "trust.expired_key", "trust.wrong_role"). The message names the file and the remedy. */
enum cs_rc cs_reloader_open(const struct cs_reloader_options *o, struct cs_reloader **out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Frees the reloader. Accepts NULL. */
void cs_reloader_close(struct cs_reloader *l);
/* Frees *l and sets it to NULL, for CS_AUTO. */
void cs_reloader_freep(struct cs_reloader **l);

/* Returns the environment's name. It never changes and is valid until the reloader is closed. */
const char *cs_reloader_environment(const struct cs_reloader *l);
/* Returns a reference to the current registry, which the caller must free.
 *
 * A new registry is accepted if the root key signed it for this environment, its version is
 * higher than the current one, and cs_trust_follows() allows it. Any other file is rejected and
 * logged once, and the current registry stays. */
struct cs_trust *cs_reloader_trust(struct cs_reloader *l);
/* Returns a reference to the service's current signing key, which the caller must free.
 *
 * A new key is accepted once the current registry lists it as valid for this role and pool, so
 * the two files may arrive in either order. */
struct cs_signing_key *cs_reloader_key(struct cs_reloader *l);

/* Checks the files for changes, unless that was done within the last second. Errors are logged,
 * not returned. */
void cs_reloader_poll(struct cs_reloader *l);
/* Checks the files immediately. Call this before rejecting a key as unknown. If nothing has
 * changed, it costs one stat() per file. */
void cs_reloader_poll_now(struct cs_reloader *l);
/* Returns a number that changes whenever a new registry is accepted. */
unsigned cs_reloader_generation(const struct cs_reloader *l);

/* Returns whether the current registry lists the service's key, even as revoked or expired. */
bool cs_reloader_key_is_listed(struct cs_reloader *l);
/* Checks that the service's key is valid in the current registry. Returns the CS_DENIED errors of
 * cs_reloader_open(). */
enum cs_rc cs_reloader_check_key(struct cs_reloader *l, struct cs_err *err) CS_MUST_CHECK;

/* Accepts the registry 'envelope' under the same conditions as a file. It silently ignores an older
 * version, and logs any other rejection. 'origin' names its source in the service log. */
void cs_reloader_offer(struct cs_reloader *l, struct cs_bytes envelope, const char *origin);
/* Returns a reference to the oldest registry above 'version' that this reloader has used, or NULL
 * if there is none. The caller must free it. Another process needs each of these in turn, because
 * cs_trust_follows() may reject a jump. */
struct cs_trust *cs_reloader_successor(struct cs_reloader *l, uint64_t version);

/* A source that passes registries to cs_reloader_offer() as they are published. */
struct cs_registry_source {
    void *self;
    /* Returns once everything that was published before the call has been offered. */
    enum cs_rc (*sync)(void *self, struct cs_err *err);
    /* Stops and frees the source. cs_reloader_close() calls it. */
    void (*close)(void *self);
};
/* Sets the reloader's one source. Call it before other threads use the reloader. */
void cs_reloader_set_source(struct cs_reloader *l, const struct cs_registry_source *source);
/* Checks the files, and waits for all registries that were published before the call. This costs a
 * request to Kafka, so call it at startup and before a rejection that a newer registry could
 * prevent. Returns CS_RETRY ("trust.unavailable") if the source does not respond. */
enum cs_rc cs_reloader_sync(struct cs_reloader *l, struct cs_err *err) CS_MUST_CHECK;
/* Call this before rejecting work that the registry 'used' does not allow. It syncs, and returns
 * CS_RETRY if there is a newer registry ("trust.superseded") or the sync fails; the work must then
 * be checked again. Otherwise it returns CS_OK and leaves *err unchanged. */
enum cs_rc cs_reloader_retry_if_newer(struct cs_reloader *l, const struct cs_trust *used,
                                      struct cs_err *err) CS_MUST_CHECK;
