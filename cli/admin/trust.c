/* countersign trust ...: the root key, the registry, floors; keys are in trust_keys.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/json.h"
#include "crypto/certificate.h"
#include "crypto/chain.h"
#include "crypto/hash.h"
#include "model/assurance.h"
#include "model/ids.h"
#include "output.h"
#include "trust/ownership.h"
#include "trust_store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SECRET = 32 };

enum cs_rc trust_write_log_key(const struct trust_store *s, const uint8_t *public_key,
                               struct cs_err *err)
{
    char path[TRUST_PATH];
    char origin[140];
    uint8_t typed[1 + CS_ED25519_PUBLIC] = {1}; /* signature type Ed25519 */
    uint8_t hash[CS_SHA256_SIZE];
    CS_AUTO_BUF line = CS_BUF_INIT(512);
    memcpy(typed + 1, public_key, CS_ED25519_PUBLIC);
    CS_TRY(cs_strf(origin, sizeof(origin), err, "countersign/%s", s->registry.environment));
    const struct cs_bytes parts[] = {cs_bytes_str(origin), cs_bytes("\n", 1),
                                     cs_bytes(typed, sizeof(typed))};
    cs_sha256_parts(parts, 3, hash);
    CS_AUTO_STR key = cs_base64_encode(typed, sizeof(typed));
    if (key == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_buf_addf(&line, err, "%s+%02x%02x%02x%02x+%s\n", origin, hash[0], hash[1], hash[2],
                       hash[3], key));
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/log.vkey", s->directory));
    return cs_file_write_atomic(path, line.ptr, line.len, 0644, err);
}

enum cs_rc trust_service_path(const struct trust_store *s, const char *role, const char *pool,
                              char out[TRUST_PATH], struct cs_err *err)
{
    return cs_strf(out, TRUST_PATH, err, "%s/services/%s%s%s.key", s->directory, role,
                   *pool != '\0' ? "-" : "", pool);
}

static enum cs_rc make_service(struct trust_store *s, const char *role, const char *pool,
                               struct cs_err *err)
{
    char path[TRUST_PATH];
    CS_AUTO(cs_signing_key) key = cs_signing_key_generate();
    if (key == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(trust_service_path(s, role, pool, path, err));
    CS_TRY(cs_signing_key_save(key, path, NULL, err));
    CS_TRY(trust_store_add_service(s, cs_signing_key_public(key), role, pool, err));
    if (strcmp(role, "auditor") == 0)
        return trust_write_log_key(s, cs_signing_key_public(key), err);
    return CS_OK;
}

static enum cs_rc make_services(struct trust_store *s, const char *pool, struct cs_err *err)
{
    static const char *const roles[] = {"gateway", "scheduler", "notifier", "auditor"};
    char path[TRUST_PATH];
    uint8_t secret[SECRET];
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/services", s->directory));
    CS_TRY(cs_mkdir_p(path, 0700, err));
    for (size_t i = 0; i < sizeof(roles) / sizeof(roles[0]); i++)
        CS_TRY(make_service(s, roles[i], "", err));
    CS_TRY(make_service(s, "signer", pool, err));
    CS_TRY(make_service(s, "keyd", pool, err));
    cs_random(secret, sizeof(secret));
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/notifier.secret", s->directory));
    return cs_file_write_atomic(path, secret, sizeof(secret), 0600, err);
}

static void tell_root(const struct cli_args *args, const struct trust_store *s,
                      const struct trust_root *root, const char *directory)
{
    if (admin_key_is_plain(s->root))
        fprintf(stderr,
                "WARNING: the root key is stored unencrypted in %s/root.key. Anyone who can read "
                "this file can add trusted keys to this installation. Use this for evaluation "
                "only; set COUNTERSIGN_ROOT_PASSPHRASE to encrypt the key.\n",
                directory);
    else if (root->where == NULL)
        cli_printf(args,
                   "%s/root.key is encrypted. Store it offline, and keep its passphrase in a "
                   "separate place. Services need only their own key, root.pub and registry.bin.\n",
                   directory);
    else
        cli_printf(args,
                   "The root key stays in %s. Services need only their own key, root.pub and "
                   "registry.bin.\n",
                   root->where);
}

static enum cs_rc init(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    const char *directory = NULL;
    const char *environment = NULL;
    const char *pool = cli_value(args, "pool");
    const struct trust_root root = {.where = cli_value(args, "root-key"),
                                    .plain = cli_switch(args, "plain-root-key")};
    Cs__Trust__Floor standard = CS__TRUST__FLOOR__INIT;
    CS_TRY(cli_need(args, "directory", &directory, err));
    CS_TRY(cli_need(args, "environment", &environment, err));
    if (!cs_slug_valid(pool))
        return cli_usage_error(err, "invalid pool name '%s': use only a-z 0-9 . _ -", pool);
    CS_TRY(trust_store_create(s, directory, environment, &root, err));
    CS_TRY(make_services(s, pool, err));
    /* New keys are Standard, so that a first signature needs nothing but the browser. */
    standard.hash_signing_allowed = true;
    CS_TRY(trust_store_set_pool_floor(s, pool, &standard, err));
    CS_TRY(trust_store_save(s, err));
    cli_printf(args,
               "%s: created the trust root, the trust registry and six service keys for "
               "environment '%s'\n",
               directory, environment);
    cli_printf(args, "root key       %s\n", cs_signing_key_id(admin_key_signing_key(s->root)));
    tell_root(args, s, &root, directory);
    cli_printf(args,
               "Signing keys in pool '%s' are Standard: administrators manage them in the browser. "
               "To protect a key against a compromised server, run 'countersign trust protect'.\n",
               pool);
    return CS_OK;
}

int trust_run(const struct cli_args *args,
              enum cs_rc (*what)(const struct cli_args *, struct trust_store *, struct cs_err *))
{
    struct trust_store s = {.lock_fd = -1};
    struct cs_err err = {0};
    err.rc = what(args, &s, &err);
    json_t *registry =
        err.rc == CS_OK && cli_wants_json(args) ? cs_message_json(&s.registry.base) : NULL;
    trust_store_done(&s);
    if (err.rc != CS_OK)
        return cli_fail(args, &err);
    if (registry != NULL)
        cli_print_json(registry);
    return CLI_DONE;
}

int trust_run_init(const struct cli_args *args)
{
    return trust_run(args, init);
}

enum cs_rc trust_open(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    const char *directory = NULL;
    const struct trust_root root = {.where = cli_value(args, "root-key")};
    CS_TRY(cli_need(args, "directory", &directory, err));
    return trust_store_open(s, directory, &root, err);
}

void trust_organization(const struct cli_args *args, const struct trust_store *s,
                        char out[CS_UUID_TEXT])
{
    const char *slug = cli_value(args, "organization");
    out[0] = '\0';
    if (slug != NULL)
        cs_entity_id(s->registry.environment, "organization", "", slug, out);
}

enum cs_rc trust_read_number(const struct cli_args *args, const char *name, uint32_t *out,
                             struct cs_err *err)
{
    char *end = NULL;
    const char *text = cli_value(args, name);
    const unsigned long v = strtoul(text, &end, 10);
    if (*text == '\0' || *end != '\0' || v > UINT32_MAX)
        return cli_usage_error(err, "invalid --%s '%s': expected a number", name, text);
    *out = (uint32_t)v;
    return CS_OK;
}

static enum cs_rc read_floor(const struct cli_args *args, Cs__Trust__Floor *f, struct cs_err *err)
{
    const char *assurance = cli_value(args, "assurance");
    const char *hashes = cli_value(args, "hashes");
    cs__trust__floor__init(f);
    CS_TRY(trust_read_number(args, "quorum", &f->min_quorum, err));
    CS_TRY(trust_read_number(args, "administrator-signatures", &f->administrator_signatures, err));
    CS_TRY(trust_read_number(args, "uses-per-hour", &f->uses_per_hour, err));
    const int i = cs_assurance_parse(assurance);
    if (i < 0)
        return cli_usage_error(err,
                               "invalid --assurance '%s': expected none, session, email-token, "
                               "session+email-token or passkey",
                               assurance);
    f->min_assurance = (Cs__Trust__Assurance)i;
    f->hash_signing_allowed = strcmp(hashes, "allow") == 0;
    if (!f->hash_signing_allowed && strcmp(hashes, "refuse") != 0)
        return cli_usage_error(err, "invalid --hashes '%s': expected allow or refuse", hashes);
    return CS_OK;
}

enum cs_rc trust_read_certificate(const char *path, struct cs_certificate_facts *out,
                                  struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(4 << 20);
    CS_AUTO_BUF file = CS_BUF_INIT(CS_CHAIN_MAX_FILE);
    struct cs_chain chain;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_file_read(path, &file, err));
    if (cs_chain_read(cs_buf_view(&file), a, &chain, err) != CS_OK)
        return cs_err_wrap(err, "%s", path);
    return cs_certificate_describe(chain.list[0], out, err);
}

/* Whose key it is: as it is said, else the organisation that the environment or the registry knows.
 * Two in the registry: it has to be said. */
static enum cs_rc owner(const struct cli_args *args, const struct trust_store *s,
                        char out[CS_UUID_TEXT], struct cs_err *err)
{
    const Cs__Trust__Registry *r = &s->registry;
    const char *id = cli_value(args, "organization-id");
    const char *known = "";
    bool several = false;
    trust_organization(args, s, out);
    if (out[0] != '\0')
        return CS_OK;
    if (id != NULL && *id != '\0')
        return cs_uuid_parse(id, out, NULL) == CS_OK
                   ? CS_OK
                   : cli_usage_error(err, "--organization-id %.80s is not a UUID", id);
    for (size_t i = 0; i < r->n_key_floors + r->n_administrator_keys; i++) {
        const char *o = i < r->n_key_floors
                            ? r->key_floors[i]->organization_id
                            : r->administrator_keys[i - r->n_key_floors]->organization_id;
        several = several || (*known != '\0' && *o != '\0' && strcmp(known, o) != 0);
        known = *o != '\0' ? o : known;
    }
    if (*known == '\0' || several)
        return cli_usage_error(err,
                               "cannot determine the key's owner; specify it with --organization");
    return cs_strf(out, CS_UUID_TEXT, err, "%s", known);
}

/* A floor never changes the owners of an assigned key. */
static enum cs_rc floor_owner(const struct cli_args *args, const struct trust_store *s,
                              const uint8_t spki_sha256[CS_SHA256_SIZE], char out[CS_UUID_TEXT],
                              struct cs_err *err)
{
    const Cs__Trust__KeyAssignment *assigned =
        cs_key_assignment(&s->registry, cs_bytes(spki_sha256, CS_SHA256_SIZE));
    if (assigned == NULL || assigned->n_organization_ids == 0)
        return owner(args, s, out, err);
    const char *id = cli_value(args, "organization-id");
    if (cli_value(args, "organization") == NULL && (id == NULL || id[0] == '\0'))
        return cs_strf(out, CS_UUID_TEXT, err, "%s", assigned->organization_ids[0]);
    CS_TRY(owner(args, s, out, err));
    return cs_key_assigned_to(assigned, out)
               ? CS_OK
               : cli_usage_error(err,
                                 "the key is assigned to other organizations: change its owners "
                                 "first with 'countersign trust assign'");
}

enum cs_rc trust_sign_floor(const struct cli_args *args, struct trust_store *s, const char *pool,
                            const uint8_t spki_sha256[CS_SHA256_SIZE], struct cs_err *err)
{
    const char *where = NULL;
    for (size_t i = 0; (where = cli_nth(args, "key", i)) != NULL; i++) {
        CS_AUTO(admin_key) signer = NULL;
        const struct admin_key_options o = {
            .where = where, .passphrase = "COUNTERSIGN_KEY_PASSPHRASE", .what = "your key"};
        CS_TRY(admin_key_open(&o, &signer, err));
        CS_TRY(trust_store_sign_floor(s, pool, spki_sha256, admin_key_signing_key(signer), err));
        CS_TRY(admin_key_check(signer, err));
    }
    return CS_OK;
}

static enum cs_rc set_floor(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    Cs__Trust__Floor floor;
    struct cs_certificate_facts facts;
    char organization[CS_UUID_TEXT];
    const char *pool = cli_value(args, "pool");
    const char *certificate = cli_value(args, "certificate");
    if ((pool == NULL) == (certificate == NULL))
        return cli_usage_error(err, "specify either --pool or --certificate");
    CS_TRY(read_floor(args, &floor, err));
    CS_TRY(trust_open(args, s, err));
    if (pool != NULL) {
        CS_TRY(trust_store_set_pool_floor(s, pool, &floor, err));
    } else {
        CS_TRY(trust_read_certificate(certificate, &facts, err));
        CS_TRY(floor_owner(args, s, facts.spki_sha256, organization, err));
        CS_TRY(trust_store_set_key_floor(s, facts.spki_sha256, organization, facts.subject, &floor,
                                         err));
    }
    CS_TRY(trust_sign_floor(args, s, pool, pool != NULL ? NULL : facts.spki_sha256, err));
    CS_TRY(trust_store_save(s, err));
    cli_printf(args,
               "registry version %llu: minimum key policy of %s: quorum %u, assurance %s, hashes "
               "%s, %u administrator signatures\n",
               (unsigned long long)s->registry.version, pool != NULL ? pool : facts.subject,
               floor.min_quorum, cs_assurance_name(floor.min_assurance, "?"),
               floor.hash_signing_allowed ? "allowed" : "refused", floor.administrator_signatures);
    return CS_OK;
}

int trust_run_floor(const struct cli_args *args)
{
    return trust_run(args, set_floor);
}

static void show_floor(const Cs__Trust__Floor *f)
{
    printf("quorum %u, assurance %s, hashes %s, %u administrator signatures", f->min_quorum,
           cs_assurance_name(f->min_assurance, "?"),
           f->hash_signing_allowed ? "allowed" : "refused", f->administrator_signatures);
    if (f->uses_per_hour > 0)
        printf(", at most %u signatures per hour", f->uses_per_hour);
    putchar('\n');
}

/* "  (since 2026-01-31T...)"; nothing when the time is not set. */
static void show_time(const char *word, int64_t ms)
{
    char text[CS_TIME_TEXT];
    if (ms == 0)
        return;
    cs_time_format(ms, text);
    printf("  (%s %s)", word, text);
}

static void show_keys(const Cs__Trust__Registry *r)
{
    for (size_t i = 0; i < r->n_service_keys; i++) {
        const Cs__Trust__ServiceKey *k = r->service_keys[i];
        printf("service        %s  %s%s%s", k->key_id, k->role, *k->pool != '\0' ? " of pool " : "",
               k->pool);
        show_time("until", k->not_after_ms);
        show_time("revoked from", k->revoked_at_ms);
        puts("");
    }
    for (size_t i = 0; i < r->n_administrator_keys; i++) {
        const Cs__Trust__AdministratorKey *k = r->administrator_keys[i];
        printf("administrator  %s  %s%s%s", k->key_id, k->name,
               *k->organization_id != '\0' ? " of organization " : "", k->organization_id);
        show_time("until", k->not_after_ms);
        show_time("revoked from", k->revoked_at_ms);
        puts("");
    }
}

static enum cs_rc show(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    const char *directory = NULL;
    const Cs__Trust__Registry *r = &s->registry;
    char created[CS_TIME_TEXT];
    CS_TRY(cli_need(args, "directory", &directory, err));
    CS_TRY(trust_store_open(s, directory, NULL, err));
    if (cli_wants_json(args))
        return CS_OK;
    cs_time_format(r->created_at_ms, created);
    printf("environment %s, registry version %llu\n", r->environment,
           (unsigned long long)r->version);
    printf("signed         %s\n", created);
    show_keys(r);
    for (size_t i = 0; i < r->n_pool_floors; i++) {
        printf("pool minimum   %s: ", r->pool_floors[i]->pool);
        show_floor(r->pool_floors[i]->floor);
    }
    for (size_t i = 0; i < r->n_key_floors; i++) {
        printf("key minimum    %s: ", r->key_floors[i]->label);
        show_floor(r->key_floors[i]->floor);
    }
    trust_show_assignments(r);
    return CS_OK;
}

int trust_run_show(const struct cli_args *args)
{
    return trust_run(args, show);
}
