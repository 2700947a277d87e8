/* Implements `countersign trust assign` and `trust restrict`, which set the owners of a key and
 * the organizations that may use a signer pool.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hex.h"
#include "base/str.h"
#include "codec/field.h"
#include "crypto/certificate.h"
#include "model/ids.h"
#include "output.h"
#include "trust.h"
#include "trust/ownership.h"

#include <stdio.h>
#include <string.h>

struct organizations {
    char **ids; /* in the store's arena */
    size_t n;
};

static enum cs_rc add_organization(struct trust_store *s, struct organizations *list,
                                   const char *id, struct cs_err *err)
{
    for (size_t i = 0; i < list->n; i++) {
        if (strcmp(list->ids[i], id) == 0)
            return CS_OK;
    }
    if (list->n == TRUST_MAX_KEYS)
        return cli_usage_error(err, "too many organizations: the limit is %d", TRUST_MAX_KEYS);
    list->ids[list->n] = cs_arena_strdup(s->arena, id);
    return list->ids[list->n++] != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* Reads all --organization and --organization-id options. */
static enum cs_rc read_organizations(const struct cli_args *args, struct trust_store *s,
                                     struct organizations *out, struct cs_err *err)
{
    const char *text = NULL;
    char id[CS_UUID_TEXT];
    *out =
        (struct organizations){.ids = cs_arena_alloc(s->arena, TRUST_MAX_KEYS * sizeof(*out->ids))};
    if (out->ids == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; (text = cli_nth(args, "organization", i)) != NULL; i++) {
        if (!cs_slug_valid(text) || cs_uuid_valid(text))
            return cli_usage_error(
                err,
                "--organization %.100s is not a slug: repeat the option for each "
                "organization, or use --organization-id",
                text);
        cs_entity_id(s->registry.environment, "organization", "", text, id);
        CS_TRY(add_organization(s, out, id, err));
    }
    for (size_t i = 0; (text = cli_nth(args, "organization-id", i)) != NULL; i++) {
        if (cs_uuid_parse(text, id, NULL) != CS_OK)
            return cli_usage_error(err, "--organization-id %.100s is not a UUID", text);
        CS_TRY(add_organization(s, out, id, err));
    }
    return CS_OK;
}

static bool has_organizations(const struct cli_args *args)
{
    return cli_nth(args, "organization", 0) != NULL || cli_nth(args, "organization-id", 0) != NULL;
}

static enum cs_rc check_pool(const struct trust_store *s, const char *pool, struct cs_err *err)
{
    for (size_t i = 0; pool[0] != '\0' && i < s->registry.n_service_keys; i++) {
        if (strcmp(s->registry.service_keys[i]->pool, pool) == 0)
            return CS_OK;
    }
    return cli_usage_error(
        err,
        "the trust registry has no signer pool '%.100s': 'countersign trust show' "
        "lists the pools",
        pool);
}

static void print_ids(char *const *ids, size_t n)
{
    for (size_t i = 0; i < n; i++)
        printf("%s%s", i == 0 ? "" : ", ", ids[i]);
}

/* --- assign ----------------------------------------------------------------------------------- */

/* Fills in the digest and a name for the key. */
static enum cs_rc read_key(const struct cli_args *args, struct cs_certificate_facts *out,
                           struct cs_err *err)
{
    const char *certificate = cli_value(args, "certificate");
    const char *hex = cli_value(args, "spki-sha256");
    if ((certificate == NULL) == (hex == NULL))
        return cli_usage_error(err, "name the key with either --certificate or --spki-sha256");
    if (certificate != NULL)
        return trust_read_certificate(certificate, out, err);
    if (strlen(hex) != 2 * sizeof(out->spki_sha256) ||
        cs_hex_decode(hex, out->spki_sha256, sizeof(out->spki_sha256), NULL) != CS_OK)
        return cli_usage_error(err,
                               "--spki-sha256 %.100s is not 64 hexadecimal digits: copy them from "
                               "'countersign-keys list'",
                               hex);
    cs_str_cut(out->subject, sizeof(out->subject), hex);
    return CS_OK;
}

static enum cs_rc assign(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    struct cs_certificate_facts key = {0};
    struct organizations owners;
    Cs__Trust__KeyAssignment entry = CS__TRUST__KEY_ASSIGNMENT__INIT;
    const char *pool = cli_value(args, "pool");
    if (!has_organizations(args))
        return cli_usage_error(err,
                               "missing required option --organization (or --organization-id)");
    CS_TRY(read_key(args, &key, err));
    CS_TRY(trust_open(args, s, err));
    CS_TRY(read_organizations(args, s, &owners, err));
    if (pool != NULL)
        CS_TRY(check_pool(s, pool, err));
    const struct cs_bytes digest = cs_bytes(key.spki_sha256, sizeof(key.spki_sha256));
    const Cs__Trust__KeyAssignment *before = cs_key_assignment(&s->registry, digest);
    if (pool == NULL)
        pool = before == NULL ? "" : before->pool;
    entry.spki_sha256 = cs_field_data(digest);
    entry.organization_ids = owners.ids;
    entry.n_organization_ids = owners.n;
    entry.pool = cs_field_text(pool);
    entry.label = key.subject;
    CS_TRY(trust_store_assign_key(s, &entry, err));
    CS_TRY(trust_sign_floor(args, s, NULL, key.spki_sha256, err));
    CS_TRY(trust_store_save(s, err));
    cli_printf(args,
               "registry version %llu: key %s is assigned to %zu organization%s%s%s\n"
               "Run 'countersign trust publish' to send it to the daemons.\n",
               (unsigned long long)s->registry.version, key.subject, owners.n,
               owners.n == 1 ? "" : "s", pool[0] == '\0' ? "" : " in pool ", pool);
    return CS_OK;
}

int trust_run_assign(const struct cli_args *args)
{
    return trust_run(args, assign);
}

/* --- restrict --------------------------------------------------------------------------------- */

static enum cs_rc restrict_pool(const struct cli_args *args, struct trust_store *s,
                                struct cs_err *err)
{
    struct organizations users;
    const char *pool = NULL;
    CS_TRY(cli_need(args, "pool", &pool, err));
    if (has_organizations(args) == cli_switch(args, "open"))
        return cli_usage_error(err,
                               "use either --organization (once for each organization) or --open");
    CS_TRY(trust_open(args, s, err));
    CS_TRY(check_pool(s, pool, err));
    CS_TRY(read_organizations(args, s, &users, err));
    CS_TRY(trust_store_restrict_pool(s, pool, users.ids, users.n, err));
    CS_TRY(trust_store_save(s, err));
    if (users.n == 0)
        cli_printf(args, "registry version %llu: pool %s is open to all organizations\n",
                   (unsigned long long)s->registry.version, pool);
    else
        cli_printf(args, "registry version %llu: pool %s is restricted to %zu organization%s\n",
                   (unsigned long long)s->registry.version, pool, users.n, users.n == 1 ? "" : "s");
    cli_printf(args, "Run 'countersign trust publish' to send it to the daemons.\n");
    return CS_OK;
}

int trust_run_restrict(const struct cli_args *args)
{
    return trust_run(args, restrict_pool);
}

void trust_show_assignments(const Cs__Trust__Registry *r)
{
    for (size_t i = 0; i < r->n_key_assignments; i++) {
        const Cs__Trust__KeyAssignment *a = r->key_assignments[i];
        printf("owners of key  %s: ", a->label);
        print_ids(a->organization_ids, a->n_organization_ids);
        printf("%s%s\n", a->pool[0] == '\0' ? "" : "; pool ", a->pool);
    }
    for (size_t i = 0; i < r->n_pool_restrictions; i++) {
        const Cs__Trust__PoolRestriction *p = r->pool_restrictions[i];
        printf("users of pool  %s: ", p->pool);
        print_ids(p->organization_ids, p->n_organization_ids);
        putchar('\n');
    }
}
