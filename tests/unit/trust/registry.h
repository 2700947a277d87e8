/* Builds trust registries for tests: adds keys, signs versions and writes them to files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "crypto/sign.h"

#include "proto/common.pb-c.h"
#include "proto/trust.pb-c.h"

enum { REGISTRY_MOST = 16 };

/* A registry under construction, with its root key and a temporary directory. */
struct registry {
    struct cs_arena *a;
    struct cs_signing_key *root;
    char dir[256]; /* holds root.pub and registry.bin */
    char root_path[300];
    char path[300];
    Cs__Trust__Registry r;
    Cs__Trust__ServiceKey *services[REGISTRY_MOST];
    Cs__Trust__AdministratorKey *administrators[REGISTRY_MOST];
    Cs__Trust__PoolFloor *floors[2];
};

/* Creates an empty registry for the environment "unit" with a new root key, and writes root.pub.
 * The first registry_write() produces version 1. */
struct registry *registry_new(void);
/* Frees the registry and removes its directory. */
void registry_free(struct registry *t);
/* Adds a service key and returns its entry, which the test may change. */
Cs__Trust__ServiceKey *registry_service(struct registry *t, const struct cs_signing_key *key,
                                        const char *role, const char *pool);
/* Adds an administrator's key and returns its entry, which the test may change. */
Cs__Trust__AdministratorKey *registry_administrator(struct registry *t,
                                                    const struct cs_signing_key *key,
                                                    const char *name, const char *organization);
/* Returns the registry as an envelope signed with 'key', or with the root key if that is NULL. */
struct cs_bytes registry_seal(struct registry *t, const struct cs_signing_key *key);
/* Increments the version, signs the registry and replaces registry.bin. */
void registry_write(struct registry *t);
/* Atomically replaces registry.bin with these bytes. */
void registry_put(struct registry *t, struct cs_bytes envelope);
/* Returns a gateway event for cs.config, signed with 'key' and dated 'at_ms'. */
struct cs_bytes registry_event(struct registry *t, const struct cs_signing_key *key, int64_t at_ms);
