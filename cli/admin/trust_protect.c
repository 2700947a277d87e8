/* Implements `countersign trust protect`, which turns a Standard key into a Protected one.
 *
 * The command asks the gateway for the certificate and its signing policies. The root key may be
 * on an offline machine, so --spki-sha256 can identify the key instead.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/hex.h"
#include "base/str.h"
#include "change_file.h"
#include "client/http.h"
#include "codec/field.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "evidence/freeze.h"
#include "evidence/protection.h"
#include "model/assurance.h"
#include "output.h"
#include "trust.h"
#include "trust/ownership.h"

#include "proto/config.pb-c.h"

#include <stdio.h>
#include <string.h>

enum { ARENA = 64 << 20, GATEWAY_TIMEOUT_S = 15 };

/* The key to protect, and what the gateway reported about its organization. */
struct target {
    const char *slug; /* the certificate's */
    uint8_t spki_sha256[CS_SHA256_SIZE];
    char organization[CS_UUID_TEXT];
    const char *pool;           /* NULL if unknown */
    uint32_t minimum_approvals; /* the certificate's setting */
    struct cs_arena *a;
    json_t *configuration; /* NULL if the gateway could not be asked */
    json_t *freezes;
    struct cs_err offline; /* why it could not be asked */
};

/* --- identifying the key ---------------------------------------------------------------------- */

static enum cs_rc ask_gateway(const struct cli_args *args, struct target *t, struct cs_err *err)
{
    CS_AUTO(cli_http) h = NULL;
    struct cli_request q = {
        .method = "GET", .path = "/Freezes", .out_fd = -1, .timeout_s = GATEWAY_TIMEOUT_S};
    CS_TRY(cli_http_open(args, &h, err));
    CS_TRY(cs_uuid_parse(cli_http_organization(h), t->organization, err));
    CS_TRY(cli_http_json(h, &q, &t->freezes, err));
    q.path = "/Configuration";
    return cli_http_json(h, &q, &t->configuration, err);
}

/* Returns the parsed body of an entity of the configuration, or NULL if the entity is deleted or
 * of another kind. */
static const void *parse_entity(const struct target *t, const json_t *entity,
                                Cs__Config__EntityKind kind, const ProtobufCMessageDescriptor *type)
{
    struct cs_bytes body;
    ProtobufCMessage *m = NULL;
    if (cs_json_integer(entity, "kind") != kind || cs_json_is_true(entity, "deleted") ||
        change_file_body(entity, t->a, &body, NULL) != CS_OK ||
        cs_message_unpack(type, body, t->a, &m, NULL) != CS_OK)
        return NULL;
    return m;
}

static enum cs_rc read_certificate(struct target *t, bool pinned, struct cs_err *err)
{
    const json_t *entity = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(t->configuration, "entities"), i, entity)
    {
        const Cs__Config__Certificate *m =
            parse_entity(t, entity, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE,
                         &cs__config__certificate__descriptor);
        if (m == NULL || strcmp(m->slug, t->slug) != 0 || m->spki_sha256.len != CS_SHA256_SIZE)
            continue;
        if (pinned && memcmp(t->spki_sha256, m->spki_sha256.data, CS_SHA256_SIZE) != 0)
            return cs_err_code(err, CS_INVALID, "trust.other_key",
                               "nothing was changed: the key of certificate '%s' does not match "
                               "--spki-sha256; copy the command from the certificate's page again",
                               t->slug);
        memcpy(t->spki_sha256, m->spki_sha256.data, CS_SHA256_SIZE);
        t->pool = t->pool == NULL ? m->pool : t->pool;
        t->minimum_approvals = m->minimum_approvals;
        return CS_OK;
    }
    return cs_err_set(err, CS_NOT_FOUND,
                      "the organization has no certificate '%s'; specify the certificate's slug",
                      t->slug);
}

static enum cs_rc identify_key(const struct cli_args *args, struct target *t, struct cs_err *err)
{
    const char *digest = cli_value(args, "spki-sha256");
    const char *organization = NULL;
    if (digest != NULL && (strlen(digest) != 2 * (size_t)CS_SHA256_SIZE ||
                           cs_hex_decode(digest, t->spki_sha256, CS_SHA256_SIZE, NULL) != CS_OK))
        return cli_usage_error(err, "invalid --spki-sha256 '%.80s': expected 64 hexadecimal digits",
                               digest);
    t->offline.rc = ask_gateway(args, t, &t->offline);
    if (t->offline.rc == CS_OK)
        return read_certificate(t, digest != NULL, err);
    if (digest == NULL) {
        *err = t->offline;
        return cs_err_wrap(err, "without --spki-sha256, the gateway must identify the key");
    }
    CS_TRY(cli_need(args, "organization-id", &organization, err));
    return cs_uuid_parse(organization, t->organization, NULL) == CS_OK
               ? CS_OK
               : cli_usage_error(err, "--organization-id %.80s is not a UUID", organization);
}

/* --- changing the registry -------------------------------------------------------------------- */

static enum cs_rc check_registry(const struct trust_store *s, const struct target *t,
                                 struct cs_err *err)
{
    const unsigned enrolled =
        cs_enrolled_administrators(&s->registry, t->organization, cs_now_ms());
    if (cs_key_registered(&s->registry, cs_bytes(t->spki_sha256, CS_SHA256_SIZE),
                          t->organization) == CS_KEY_REGISTERED_FOREIGN)
        return cs_err_code(err, CS_INVALID, "trust.other_organization",
                           "nothing was changed: the trust registry assigns the key to another "
                           "organization; change its owners first with 'countersign trust assign'");
    if (enrolled < CS_THAW_SIGNATURES)
        return cs_err_code(err, CS_INVALID, "trust.too_few_administrators",
                           "nothing was changed: lifting the freeze of a Protected key requires %d "
                           "enrolled administrators, but the organization has %u; enroll more with "
                           "'countersign trust administrator add'",
                           CS_THAW_SIGNATURES, enrolled);
    return CS_OK;
}

/* The new minimum never requires less than the key's present one or the certificate's. */
static enum cs_rc choose_floor(const struct cli_args *args, const struct trust_store *s,
                               const struct target *t, struct cs_floor *out, struct cs_err *err)
{
    struct cs_floor present;
    uint32_t quorum = 0;
    const char *pool = t->pool;
    CS_TRY(trust_read_number(args, "quorum", &quorum, err));
    if (quorum == 0)
        return cli_usage_error(err, "invalid --quorum 0: a Protected key requires an approval");
    if (pool == NULL && s->registry.n_pool_floors != 1)
        return cli_usage_error(err, "cannot determine the key's signer pool; specify --pool");
    CS_TRY(cs_trust_floor(s->former, t->organization,
                          pool != NULL ? pool : s->registry.pool_floors[0]->pool,
                          cs_bytes(t->spki_sha256, CS_SHA256_SIZE), &present, err));
    *out = (struct cs_floor){.min_quorum =
                                 quorum > t->minimum_approvals ? quorum : t->minimum_approvals,
                             .min_assurance = CS__TRUST__ASSURANCE__ASSURANCE_EMAIL_TOKEN,
                             .administrator_signatures = 1};
    cs_floor_raise(out, &present);
    return CS_OK;
}

static enum cs_rc save_floor(struct trust_store *s, const struct target *t,
                             const struct cs_floor *floor, struct cs_err *err)
{
    Cs__Trust__Floor entry = CS__TRUST__FLOOR__INIT;
    const char *owner = t->organization;
    /* The entry of a shared key names one of its owners, and stays with that owner. */
    for (size_t i = 0; i < s->registry.n_key_floors; i++) {
        const Cs__Trust__KeyFloor *existing = s->registry.key_floors[i];
        if (cs_bytes_eq(cs_field_bytes(&existing->spki_sha256),
                        cs_bytes(t->spki_sha256, CS_SHA256_SIZE)))
            owner = existing->organization_id;
    }
    entry.min_quorum = floor->min_quorum;
    entry.min_assurance = (Cs__Trust__Assurance)floor->min_assurance;
    entry.administrator_signatures = floor->administrator_signatures;
    entry.uses_per_hour = floor->uses_per_hour;
    CS_TRY(trust_store_set_key_floor(s, t->spki_sha256, owner, t->slug, &entry, err));
    return trust_store_save(s, err);
}

/* --- reporting the consequences --------------------------------------------------------------- */

static const char *slug_of(const struct target *t, const char *id)
{
    const json_t *entity = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(t->configuration, "entities"), i, entity)
    {
        if (strcmp(cli_member(entity, "id"), id) == 0)
            return cli_member(entity, "slug");
    }
    return id;
}

/* Returns the entity if it is a signing policy that uses the key, and otherwise NULL. */
static const Cs__Config__SigningPolicy *policy_with_key(const struct target *t,
                                                        const json_t *entity)
{
    const Cs__Config__SigningPolicy *p =
        parse_entity(t, entity, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
                     &cs__config__signing_policy__descriptor);
    const struct cs_bytes key = cs_bytes(t->spki_sha256, CS_SHA256_SIZE);
    return p != NULL && cs_bytes_eq(cs_field_bytes(&p->key_spki_sha256), key) ? p : NULL;
}

/* Prints what the policy needs before it can sign again. Returns false if it needs nothing. */
static bool print_policy(const struct cli_args *args, const struct target *t, const json_t *entity,
                         const struct cs_floor *floor, bool first)
{
    const Cs__Config__SigningPolicy *p = policy_with_key(t, entity);
    if (p == NULL)
        return false;
    const unsigned shortfalls = cs_floor_shortfalls(floor, p);
    if (shortfalls == 0 && json_object_get(entity, "signaturesMissing") == NULL &&
        json_equal(json_object_get(entity, "signedRevision"), json_object_get(entity, "revision")))
        return false;
    if (first)
        cli_printf(args, "These signing policies now need an administrator's signature:\n");
    cli_printf(args, "  %s/%s\n", slug_of(t, p->project_id), p->slug);
    if ((shortfalls & CS_SHORTFALL_APPROVALS) != 0)
        cli_printf(args, "    first set 'quorum' to at least %u\n", floor->min_quorum);
    if ((int)p->min_assurance < floor->min_assurance)
        cli_printf(args, "    first set 'assurance' to %s\n",
                   cs_assurance_name((unsigned)floor->min_assurance, "?"));
    if ((shortfalls & CS_SHORTFALL_HASHES) != 0)
        cli_printf(args, "    first set 'hashes' to false\n");
    return true;
}

static void print_policies(const struct cli_args *args, const struct target *t,
                           const struct cs_floor *floor)
{
    const json_t *entity = NULL;
    size_t i = 0;
    size_t printed = 0;
    if (t->configuration == NULL) {
        fprintf(stderr, "countersign: warning: cannot list the key's signing policies: %s\n",
                t->offline.msg);
        cli_printf(args, "Every signing policy with this key now needs an administrator's "
                         "signature. The certificate's page lists them.\n");
    }
    json_array_foreach(json_object_get(t->configuration, "entities"), i, entity)
    {
        printed += print_policy(args, t, entity, floor, printed == 0) ? 1 : 0;
    }
    if (t->configuration != NULL && printed == 0) {
        cli_printf(args, "No signing policy needs a new signature.\n");
        return;
    }
    cli_printf(args, "To sign them, an administrator runs:\n"
                     "  countersign config export --out organization.yaml\n"
                     "  countersign config apply organization.yaml --key ADMINISTRATOR-KEY\n");
}

/* Returns whether 'id' is a signing policy with the key, or such a policy's project or
 * organization. */
static bool covers_key(const struct target *t, const char *id)
{
    const json_t *entity = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(t->configuration, "entities"), i, entity)
    {
        const Cs__Config__SigningPolicy *p = policy_with_key(t, entity);
        if (p != NULL && (strcmp(id, p->id) == 0 || strcmp(id, p->project_id) == 0 ||
                          strcmp(id, p->organization_id) == 0))
            return true;
    }
    return false;
}

static void print_unfreeze(const struct cli_args *args, const char *kind, const char *name)
{
    const char *space = name[0] == '\0' ? "" : " ";
    cli_printf(args,
               "A freeze of the %s%s%s that was lifted without signatures takes effect again. "
               "To lift it, two administrators run:\n"
               "  countersign unfreeze %s%s%s --key FIRST-KEY --key SECOND-KEY\n",
               kind, space, name, kind, space, name);
}

/* The services validate every past thaw against the newest registry. They cannot distinguish an
 * unsigned thaw from the key's time as a Standard key from a forged one with an early date. */
static void print_past_freezes(const struct cli_args *args, const struct target *t)
{
    char digest[2 * CS_SHA256_SIZE + 1];
    const json_t *freeze = NULL;
    size_t i = 0;
    cs_hex_encode(t->spki_sha256, CS_SHA256_SIZE, digest);
    if (t->freezes == NULL)
        cli_printf(
            args,
            "A freeze that covered this key and was lifted without signatures takes effect again. "
            "'countersign freezes' lists it, and two administrators must lift it.\n");
    json_array_foreach(json_object_get(t->freezes, "freezes"), i, freeze)
    {
        const char *target = cli_member(freeze, "target");
        const char *kind = cli_member(freeze, "kind");
        const char *name = strcmp(kind, "organization") == 0 ? "" : cli_member(freeze, "name");
        if (strcmp(target, digest) == 0)
            print_unfreeze(args, "key", t->slug);
        else if (covers_key(t, target))
            print_unfreeze(args, kind, name);
    }
}

static enum cs_rc protect_target(const struct cli_args *args, struct trust_store *s,
                                 struct target *t, struct cs_err *err)
{
    struct cs_floor floor = {0};
    CS_TRY(identify_key(args, t, err));
    CS_TRY(trust_open(args, s, err));
    CS_TRY(check_registry(s, t, err));
    CS_TRY(choose_floor(args, s, t, &floor, err));
    CS_TRY(save_floor(s, t, &floor, err));
    cli_printf(args,
               "registry version %llu: the key of certificate '%s' is Protected: quorum %u, "
               "assurance %s, hashes refused, %u administrator signatures\n"
               "The protection takes effect when the services have the new %s/registry.bin. "
               "Run 'countersign trust publish' to send it to them.\n",
               (unsigned long long)s->registry.version, t->slug, floor.min_quorum,
               cs_assurance_name((unsigned)floor.min_assurance, "?"),
               floor.administrator_signatures, s->directory);
    print_policies(args, t, &floor);
    print_past_freezes(args, t);
    return CS_OK;
}

static enum cs_rc protect(const struct cli_args *args, struct trust_store *s, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct target t = {.slug = cli_word(args), .pool = cli_value(args, "pool"), .a = a};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (!cs_slug_valid(t.slug))
        return cli_usage_error(err, "invalid certificate '%.100s': expected its slug", t.slug);
    const enum cs_rc rc = protect_target(args, s, &t, err);
    json_decref(t.configuration);
    json_decref(t.freezes);
    return rc;
}

int trust_run_protect(const struct cli_args *args)
{
    return trust_run(args, protect);
}
