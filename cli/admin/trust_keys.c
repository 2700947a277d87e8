/* Implements `countersign trust add`, `revoke` and `rotate` for the keys of services and
 * administrators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/atomic_output.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/str.h"
#include "codec/types.h"
#include "output.h"
#include "trust.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* --- add -------------------------------------------------------------------------------------- */

/* Reads the public key from --public-key, or from --key, which is generated if it does not
 * exist. */
static enum cs_rc read_public(const struct cli_args *args, const char *variable, const char *what,
                              uint8_t out[CS_ED25519_PUBLIC], struct cs_err *err)
{
    CS_AUTO(admin_key) key = NULL;
    const char *text = cli_value(args, "public-key");
    const char *where = cli_value(args, "key");
    if ((text == NULL) == (where == NULL))
        return cli_usage_error(err, "specify either --key or --public-key");
    if (text != NULL)
        return cli_public_key_parse(text, out, err);
    /* Services start unattended, so their keys have no passphrase. An administrator's key gets
     * one if the environment provides it. */
    const struct admin_key_options o = {.where = where,
                                        .passphrase = variable,
                                        .what = what,
                                        .make = true,
                                        .plain = getenv(variable) == NULL &&
                                                 getenv("COUNTERSIGN_KEY_PASSPHRASE_FILE") == NULL};
    CS_TRY(admin_key_open(&o, &key, err));
    if (admin_key_is_new(key))
        cli_printf(args, "%s: created a new key for %s\n", where, what);
    memcpy(out, cs_signing_key_public(admin_key_signing_key(key)), CS_ED25519_PUBLIC);
    return CS_OK;
}

static enum cs_rc add_administrator(const struct cli_args *args, struct trust_store *s,
                                    const char *name, struct cs_err *err)
{
    uint8_t public_key[CS_ED25519_PUBLIC];
    char organization[CS_UUID_TEXT];
    char id[CS_KEY_ID];
    CS_TRY(trust_open(args, s, err));
    trust_organization(args, s, organization);
    CS_TRY(read_public(args, "COUNTERSIGN_KEY_PASSPHRASE", name, public_key, err));
    CS_TRY(trust_store_add_administrator(s, public_key, name, organization, err));
    CS_TRY(trust_store_save(s, err));
    cs_key_id(public_key, id);
    cli_printf(args, "registry version %llu: %s may sign policy revisions with key %s\n",
               (unsigned long long)s->registry.version, name, id);
    return CS_OK;
}

static enum cs_rc check_role(const char *role, const char **pool, struct cs_err *err)
{
    const enum cs_role r = cs_role_parse(role);
    const bool pooled = r == CS_ROLE_SIGNER || r == CS_ROLE_KEYD;
    if (r == CS_ROLE_NONE)
        return cli_usage_error(
            err,
            "invalid role '%s': expected gateway, scheduler, signer, keyd, notifier or auditor",
            role);
    if (*pool == NULL)
        *pool = pooled ? "default" : "";
    if (!pooled && **pool != '\0')
        return cli_usage_error(err, "--pool cannot be used with the role %s", role);
    if (pooled && !cs_slug_valid(*pool))
        return cli_usage_error(err, "invalid pool name '%s': use only a-z 0-9 . _ -", *pool);
    return CS_OK;
}

static enum cs_rc add_service(const struct cli_args *args, struct trust_store *s, const char *role,
                              struct cs_err *err)
{
    uint8_t public_key[CS_ED25519_PUBLIC];
    char id[CS_KEY_ID];
    const char *pool = cli_value(args, "pool");
    CS_TRY(check_role(role, &pool, err));
    CS_TRY(trust_open(args, s, err));
    CS_TRY(read_public(args, "COUNTERSIGN_SERVICE_PASSPHRASE", role, public_key, err));
    CS_TRY(trust_store_add_service(s, public_key, role, pool, err));
    CS_TRY(trust_store_save(s, err));
    if (strcmp(role, "auditor") == 0)
        CS_TRY(trust_write_log_key(s, public_key, err));
    cs_key_id(public_key, id);
    cli_printf(args, "registry version %llu: %s%s%s has key %s\n",
               (unsigned long long)s->registry.version, role, *pool != '\0' ? " of pool " : "",
               pool, id);
    return CS_OK;
}

static enum cs_rc add(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    const char *role = cli_value(args, "role");
    const char *name = cli_value(args, "administrator");
    if ((role == NULL) == (name == NULL))
        return cli_usage_error(err, "specify either --role or --administrator");
    return role != NULL ? add_service(args, s, role, err) : add_administrator(args, s, name, err);
}

static enum cs_rc administrator_add(const struct cli_args *args, struct trust_store *s,
                                    struct cs_err *err)
{
    const char *name = NULL;
    CS_TRY(cli_need(args, "name", &name, err));
    return add_administrator(args, s, name, err);
}

int trust_run_add(const struct cli_args *args)
{
    return trust_run(args, add);
}

int trust_run_administrator_add(const struct cli_args *args)
{
    return trust_run(args, administrator_add);
}

/* --- revoke ----------------------------------------------------------------------------------- */

enum cs_rc trust_revoked_from(const struct cli_args *args, int64_t *out, struct cs_err *err)
{
    const char *from = cli_value(args, "from");
    const int64_t now = cs_now_ms();
    int64_t at = now;
    if (from != NULL)
        CS_TRY(cs_time_parse(from, &at, err));
    if (at > now)
        return cli_usage_error(
            err, "--from %s is in the future; a revocation must start now or in the past", from);
    *out = at;
    return CS_OK;
}

void trust_print_revoked(const struct cli_args *args, const struct trust_store *s, const char *what,
                         int64_t at_ms)
{
    char text[CS_TIME_TEXT];
    cs_time_format(at_ms, text);
    cli_printf(args,
               "registry version %llu: %s is revoked as of %s\nRun 'countersign trust publish' "
               "now. Daemons with the previous version still trust the key.\n",
               (unsigned long long)s->registry.version, what == NULL ? "the key" : what, text);
}

static enum cs_rc revoke_key(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    const char *what = NULL;
    int64_t at = 0;
    CS_TRY(trust_revoked_from(args, &at, err));
    CS_TRY(trust_open(args, s, err));
    CS_TRY(trust_store_revoke(s, cli_word(args), at, &what, err));
    CS_TRY(trust_store_save(s, err));
    what = cs_arena_printf(s->arena, "key %s (%s)", cli_word(args), what);
    trust_print_revoked(args, s, what, at);
    if (trust_is_administrator(s, cli_word(args)))
        trust_warn_too_few_admins(s);
    return CS_OK;
}

int trust_run_revoke(const struct cli_args *args)
{
    return trust_run(args, revoke_key);
}

/* --- rotate ----------------------------------------------------------------------------------- */

/* Parses "90s", "30m", "24h" or "7d". */
static enum cs_rc read_duration(const char *text, int64_t *ms, struct cs_err *err)
{
    static const struct {
        char unit;
        int64_t ms;
    } units[] = {{'s', 1000}, {'m', 60000}, {'h', 3600000}, {'d', 86400000}};
    char *end = NULL;
    errno = 0;
    const long n = strtol(text, &end, 10);
    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]) && errno == 0; i++) {
        if (end != text && end[0] == units[i].unit && end[1] == '\0' && n >= 0 && n <= 36500) {
            *ms = n * units[i].ms;
            return CS_OK;
        }
    }
    return cli_usage_error(
        err, "invalid --overlap '%s': expected a duration such as 90s, 30m, 24h or 7d", text);
}

/* Saves the new key with the old file's owner, so that only the service can read it. */
static enum cs_rc save_new_key(const struct cs_signing_key *key, const char *path,
                               const char *fresh, struct cs_err *err)
{
    struct stat st;
    CS_TRY(cs_signing_key_save(key, fresh, NULL, err));
    if (stat(path, &st) != 0)
        return CS_OK;
    if ((st.st_uid != geteuid() || st.st_gid != getegid()) &&
        chown(fresh, st.st_uid, st.st_gid) != 0)
        return cs_err_set(err, CS_DENIED, "cannot change the owner of %s to the owner of %s: %s",
                          fresh, path, strerror(errno));
    return CS_OK;
}

static enum cs_rc put_in_place(const char *fresh, const char *path, struct cs_err *err)
{
    if (rename(fresh, path) != 0)
        return cs_err_set(err, CS_RETRY,
                          "the new key was added to the trust registry, but %s could not be "
                          "renamed to %s (%s); rename it manually",
                          fresh, path, strerror(errno));
    return cs_fsync_parent(path, err);
}

/* Describes the rotation of one service's key. */
struct rotation {
    const char *role;
    const char *pool; /* "" for a role without pools */
    const char *path; /* the service's key file */
    int64_t overlap_ms;
};

/* Saves the registry before installing the key, so that the key is never in use but unknown. */
static enum cs_rc replace_key(const struct cli_args *args, struct trust_store *s,
                              const struct rotation *r, struct cs_err *err)
{
    const char *of_pool = *r->pool != '\0' ? " of pool " : "";
    char fresh[CS_OUTPUT_PATH];
    CS_AUTO(cs_signing_key) key = cs_signing_key_generate();
    if (key == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_strf(fresh, sizeof(fresh), err, "%s.new", r->path));
    if (trust_store_end_services(s, r->role, r->pool, cs_now_ms() + r->overlap_ms) == 0)
        return cs_err_set(
            err, CS_NOT_FOUND,
            "there is no valid key of %s%s%s to rotate; add one with 'countersign trust add'",
            r->role, of_pool, r->pool);
    CS_TRY(trust_store_add_service(s, cs_signing_key_public(key), r->role, r->pool, err));
    enum cs_rc rc = save_new_key(key, r->path, fresh, err);
    if (rc == CS_OK)
        rc = trust_store_save(s, err);
    if (rc != CS_OK) {
        unlink(fresh);
        return rc;
    }
    CS_TRY(put_in_place(fresh, r->path, err));
    if (strcmp(r->role, "auditor") == 0)
        CS_TRY(trust_write_log_key(s, cs_signing_key_public(key), err));
    cli_printf(args, "registry version %llu: %s%s%s signs with key %s (%s)\n",
               (unsigned long long)s->registry.version, r->role, of_pool, r->pool,
               cs_signing_key_id(key), r->path);
    return CS_OK;
}

static enum cs_rc rotate(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    const char *pool = cli_value(args, "pool");
    const char *file = cli_value(args, "key-file");
    char path[TRUST_PATH];
    char real[CS_OUTPUT_PATH]; /* resolved, so that a symbolic link is preserved */
    int descriptor = -1;
    char until[CS_TIME_TEXT];
    int64_t overlap_ms = 0;
    CS_TRY(check_role(cli_word(args), &pool, err));
    CS_TRY(read_duration(cli_value(args, "overlap"), &overlap_ms, err));
    CS_TRY(trust_open(args, s, err));
    if (file != NULL)
        CS_TRY(cs_strf(path, sizeof(path), err, "%s", file));
    else
        CS_TRY(trust_service_path(s, cli_word(args), pool, path, err));
    CS_TRY(cs_atomic_output_follow(path, real, &descriptor, err));
    const struct rotation r = {
        .role = cli_word(args), .pool = pool, .path = real, .overlap_ms = overlap_ms};
    CS_TRY(replace_key(args, s, &r, err));
    cs_time_format(cs_now_ms() + overlap_ms, until);
    cli_printf(
        args,
        "The previous key stays valid until %s. Run 'countersign trust publish' first,\nthen "
        "copy the key file to the service's machine. The service loads both within a second.\n",
        until);
    return CS_OK;
}

int trust_run_rotate(const struct cli_args *args)
{
    return trust_run(args, rotate);
}
