/* Reloads the trust registry and the service's own key when their files change, so that keys can
 * be rotated without a restart. All functions are thread-safe. There is no background thread:
 * callers check the files, at most once per second.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "trust/trust.h"

struct cs_reloader;

/* The settings for cs_reloader_open(), which copies them. */
struct cs_reloader_options {
    const char *root_path; /* read once; the root never changes while the process runs */
    const char *registry_path;
    const char *key_path; /* the service's own key */
    enum cs_role role;    /* the role that the registry must give that key */
    const char *pool;     /* the key's pool, or "" if the role has none */
};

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
