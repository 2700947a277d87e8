/* Creates the trust registry and adds the keys that site.yaml needs; see registry.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "registry.h"

#include "admin/trust.h"
#include "base/clock.h"
#include "crypto/hash.h"
#include "model/ids.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NOTIFIER_SECRET_BYTES = 32 };

/* One update of a trust directory. */
struct update {
    struct site *site;
    struct setup *setup;
    const char *directory; /* the setup directory */
    const char *trust;     /* its subdirectory trust/ */
    struct trust_store store;
};

static const char *key_path(const struct update *u, const struct role *role)
{
    return setup_text(u->setup, "%s/services/%s.key", u->trust, role->name);
}

/* Returns the role's entry with this key ID, or any of its entries if 'id' is NULL. */
static const Cs__Trust__ServiceKey *find_entry(const struct update *u, const struct role *role,
                                               const char *id)
{
    for (size_t i = 0; i < u->store.registry.n_service_keys; i++) {
        const Cs__Trust__ServiceKey *entry = u->store.registry.service_keys[i];
        if (strcmp(entry->role, role_kind_name(role->kind)) == 0 &&
            strcmp(entry->pool, role->pool) == 0 && (id == NULL || strcmp(entry->key_id, id) == 0))
            return entry;
    }
    return NULL;
}

static bool needs_key(const struct update *u, const struct role *role)
{
    return role->kind != ROLE_OPERATOR && find_entry(u, role, NULL) == NULL;
}

/* A bundle with a revoked or unknown key would stop its daemon. */
static enum cs_rc check_key(const struct update *u, const struct role *role, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) key = NULL;
    const char *path = key_path(u, role);
    const char *remedy = setup_text(u->setup,
                                    "restore the file, or create a key with 'countersign trust add "
                                    "--directory %s --role %s%s%s --key %s'",
                                    u->trust, role_kind_name(role->kind),
                                    *role->pool == '\0' ? "" : " --pool ", role->pool, path);
    if (!setup_exists(path))
        return cs_err_set(err, CS_NOT_FOUND, "the key of %s is missing; %s", role->name, remedy);
    CS_TRY(cs_signing_key_load(path, NULL, &key, err));
    const Cs__Trust__ServiceKey *entry = find_entry(u, role, cs_signing_key_id(key));
    if (entry == NULL || entry->revoked_at_ms != 0 ||
        (entry->not_after_ms != 0 && entry->not_after_ms <= cs_now_ms()))
        return cs_err_set(err, CS_INVALID,
                          "the key file of %s is revoked, expired or not in the trust registry; "
                          "move it away, and then %s",
                          role->name, remedy);
    return CS_OK;
}

static bool has_floor(const struct update *u, const char *pool)
{
    for (size_t i = 0; i < u->store.registry.n_pool_floors; i++) {
        if (strcmp(u->store.registry.pool_floors[i]->pool, pool) == 0)
            return true;
    }
    return false;
}

static enum cs_rc add_key(struct update *u, const struct role *role, struct cs_err *err)
{
    CS_AUTO(cs_signing_key) key = NULL;
    const char *path = key_path(u, role);
    Cs__Trust__Floor standard = CS__TRUST__FLOOR__INIT;
    CS_TRY(setup_mkdir(u->setup, setup_parent(u->setup, path), SETUP_MODE(0700), err));
    if (setup_exists(path)) { /* an interrupted run has left it */
        CS_TRY(cs_signing_key_load(path, NULL, &key, err));
    } else {
        key = cs_signing_key_generate();
        if (key == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        CS_TRY(cs_signing_key_save(key, path, NULL, err));
    }
    CS_TRY(trust_store_add_service(&u->store, cs_signing_key_public(key),
                                   role_kind_name(role->kind), role->pool, err));
    if (role->kind == ROLE_AUDITOR)
        return trust_write_log_key(&u->store, cs_signing_key_public(key), err);
    /* As after `trust init`, a first signature then needs nothing but the browser. */
    standard.hash_signing_allowed = true;
    if (role->kind == ROLE_KEYD && !has_floor(u, role->pool))
        return trust_store_set_pool_floor(&u->store, role->pool, &standard, err);
    return CS_OK;
}

static void organization_id(const struct update *u, char out[CS_UUID_TEXT])
{
    cs_entity_id(u->store.registry.environment, "organization", "",
                 site_text(u->site, "organization.slug", ""), out);
}

/* Only the first administrator is enrolled here, so that a later removal stays in effect. */
static bool needs_administrator(const struct update *u)
{
    char id[CS_UUID_TEXT];
    if (!site_has(u->site, "organization"))
        return false;
    for (size_t i = 0; i < u->store.registry.n_administrator_keys; i++) {
        const char *owner = u->store.registry.administrator_keys[i]->organization_id;
        organization_id(u, id);
        if (*owner == '\0' || strcmp(owner, id) == 0)
            return false;
    }
    return true;
}

static enum cs_rc administrator_key(struct update *u, uint8_t out[CS_ED25519_PUBLIC],
                                    struct cs_err *err)
{
    CS_AUTO(admin_key) key = NULL;
    const char *given = site_text(u->site, "organization.administrator.public_key", NULL);
    if (given != NULL)
        return cli_public_key_parse(given, out, err);
    const char *folder = setup_text(u->setup, "%s/organizations/%s", u->directory,
                                    site_text(u->site, "organization.slug", ""));
    const struct admin_key_options options = {
        .where = setup_text(u->setup, "%s/administrator.key", folder),
        .passphrase = "COUNTERSIGN_KEY_PASSPHRASE",
        .what = "the administrator's key",
        .make = true,
        .plain_if_unasked = true};
    CS_TRY(setup_mkdir(u->setup, folder, SETUP_MODE(0700), err));
    CS_TRY(admin_key_open(&options, &key, err));
    memcpy(out, cs_signing_key_public(admin_key_signing_key(key)), CS_ED25519_PUBLIC);
    return CS_OK;
}

static enum cs_rc add_administrator(struct update *u, struct cs_err *err)
{
    uint8_t key[CS_ED25519_PUBLIC];
    char id[CS_UUID_TEXT];
    CS_TRY(administrator_key(u, key, err));
    organization_id(u, id);
    return trust_store_add_administrator(
        &u->store, key, site_text(u->site, "organization.administrator.name", ""), id, err);
}

/* Returns the names of the keys that the registry lacks, or "". */
static const char *missing_keys(const struct update *u)
{
    const char *names = needs_administrator(u) ? ", the first administrator" : "";
    for (size_t i = u->site->roles.n; i > 0; i--) {
        const struct role *role = &u->site->roles.items[i - 1];
        if (needs_key(u, role))
            names = setup_text(u->setup, ", %s%s", role->name, names);
    }
    return *names == '\0' ? names : names + 2;
}

static enum cs_rc check_existing(struct update *u, struct cs_err *err)
{
    CS_TRY(trust_store_open(&u->store, u->trust, NULL, err));
    const char *environment = u->store.registry.environment;
    if (strcmp(site_text(u->site, "environment", environment), environment) != 0)
        site_problem(u->site, "environment",
                     "%s belongs to the environment '%s', which cannot be renamed; restore that "
                     "name, or use another --directory for a new installation",
                     u->trust, environment);
    CS_TRY(site_result(u->site, err));
    for (size_t i = 0; i < u->site->roles.n; i++) {
        const struct role *role = &u->site->roles.items[i];
        if (role->kind != ROLE_OPERATOR && !needs_key(u, role))
            CS_TRY(check_key(u, role, err));
    }
    return CS_OK;
}

static enum cs_rc create(struct update *u, const struct trust_root *root, struct cs_err *err)
{
    uint8_t secret[NOTIFIER_SECRET_BYTES];
    const char *path = setup_text(u->setup, "%s/notifier.secret", u->trust);
    CS_TRY(trust_store_create(&u->store, u->trust, site_text(u->site, "environment", "production"),
                              root, err));
    if (setup_exists(path))
        return CS_OK;
    cs_random(secret, sizeof(secret));
    return setup_write(u->setup, path, cs_bytes(secret, sizeof(secret)), SETUP_MODE(0600), err);
}

static enum cs_rc add_missing(struct update *u, struct cs_err *err)
{
    for (size_t i = 0; i < u->site->roles.n; i++) {
        if (needs_key(u, &u->site->roles.items[i]))
            CS_TRY(add_key(u, &u->site->roles.items[i], err));
    }
    if (needs_administrator(u))
        CS_TRY(add_administrator(u, err));
    return trust_store_save(&u->store, err);
}

static enum cs_rc update(struct update *u, const struct trust_root *root, struct cs_err *err)
{
    const char *root_file = setup_text(u->setup, "%s/root.pub", u->trust);
    const bool exists = setup_exists(setup_text(u->setup, "%s/registry.bin", u->trust));
    if (exists)
        CS_TRY(check_existing(u, err));
    else if (setup_exists(root_file))
        return cs_err_set(err, CS_NOT_FOUND,
                          "%s has root.pub but no registry.bin; restore that file, or delete "
                          "root.pub if the first run was interrupted",
                          u->trust);
    const char *missing = missing_keys(u);
    CS_TRY(setup_check_memory(u->setup, err));
    if (*missing == '\0')
        return CS_OK;
    if (u->setup->dry_run) {
        printf("Would %s the trust registry in %s with keys for %s\n", exists ? "update" : "create",
               u->trust, missing);
        return CS_OK;
    }
    trust_store_done(&u->store);
    if (exists && trust_store_open(&u->store, u->trust, root, err) != CS_OK)
        return cs_err_wrap(err, "the root key must sign new keys for %s", missing);
    if (!exists)
        CS_TRY(create(u, root, err));
    const enum cs_rc rc = add_missing(u, err);
    if (rc != CS_OK && !exists) /* no daemon knows this root yet, so the next run starts over */
        cs_ignore(setup_delete(u->setup, root_file, NULL), "the first error is reported");
    if (rc == CS_OK)
        printf("Trust registry version %llu has new keys for %s\n",
               (unsigned long long)u->store.registry.version, missing);
    return rc;
}

enum cs_rc registry_update(struct site *site, const char *directory, const char *root_key,
                           struct cs_err *err)
{
    struct update u = {.site = site,
                       .setup = site->setup,
                       .directory = directory,
                       .trust = setup_text(site->setup, "%s/trust", directory),
                       .store = {.lock_fd = -1}};
    const enum cs_rc rc = update(&u, &(struct trust_root){.where = root_key}, err);
    trust_store_done(&u.store);
    return rc;
}

void registry_print_root_advice(struct setup *s, const char *directory)
{
    bool encrypted = false;
    const char *path = setup_text(s, "%s/trust/root.key", directory);
    if (cs_signing_key_sealed(path, &encrypted, NULL) != CS_OK)
        return;
    printf("\nThe root key is %s.%s\n"
           "It can authorize any key, and no daemon needs it. Move it to offline storage.\n"
           "Back up the rest of %s in a safe place: it holds every role's secrets.\n",
           path, encrypted ? "" : " It is NOT encrypted, because no passphrase was given.",
           directory);
}
