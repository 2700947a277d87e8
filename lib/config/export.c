/* Exports revisions as the definitions that would produce them; see build.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/build_internal.h"
#include "model/assurance.h"

#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/field.h"
#include "codec/message.h"

#include <string.h>

const char *cs_build_slug(const struct cs_build *b, const char *id)
{
    for (size_t i = 0; i < b->n_heads && *id != '\0'; i++) {
        if (strcmp(b->heads[i].id, id) == 0)
            return b->heads[i].slug;
    }
    return "";
}

/* An empty string in a message means that the field was not set. */
static const char *null_if_empty(const char *text)
{
    return text[0] == '\0' ? NULL : text;
}

static void ids_to_slugs(const struct cs_build *b, char *const *ids, size_t n,
                         struct cs_org_texts *out)
{
    out->n = 0;
    for (size_t i = 0; i < n && out->n < CS_ORG_MAX; i++)
        out->list[out->n++] = cs_build_slug(b, ids[i]);
}

/* Prefers the list as the user wrote it, which is stored only if it contains groups. */
static void export_user_list(const struct cs_build *b, char *const *named, size_t n_named,
                             char *const *ids, size_t n, struct cs_org_texts *out)
{
    ids_to_slugs(b, n_named > 0 ? named : ids, n_named > 0 ? n_named : n, out);
}

static enum cs_rc organization(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__Organization *m = body;
    struct cs_organization *o = out;
    (void)err;
    o->slug = m->slug;
    o->name = m->name;
    o->contact = null_if_empty(cs_build_slug(b, m->contact_id));
    o->time_zone = null_if_empty(m->time_zone);
    o->require_two_factor = m->require_two_factor;
    o->largest_file = (int64_t)m->largest_file;
    o->requests_per_day = m->requests_per_day;
    o->retention_days = m->retention_days;
    return CS_OK;
}

static enum cs_rc user(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__User *m = body;
    struct cs_org_user *u = out;
    *u =
        (struct cs_org_user){.slug = m->slug,
                             .name = "",
                             .ci = m->is_ci,
                             .responsible = null_if_empty(cs_build_slug(b, m->responsible_user_id)),
                             .disabled = m->disabled && !m->forgotten,
                             .forgotten = m->forgotten};
    for (size_t i = 0; i < m->n_roles && i < CS_ORG_MAX; i++)
        u->roles.list[u->roles.n++] = m->roles[i];
    if (b->port->known == NULL || m->forgotten)
        return CS_OK;
    CS_TRY(b->port->known(b->port->self, m->id, &u->name, &u->email, err));
    u->email = null_if_empty(u->email);
    return CS_OK;
}

static enum cs_rc group(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__Group *m = body;
    struct cs_org_group *g = out;
    (void)err;
    g->slug = m->slug;
    g->name = m->name;
    ids_to_slugs(b, m->member_ids, m->n_member_ids, &g->members);
    return CS_OK;
}

static enum cs_rc format_time(struct cs_build *b, int64_t ms, const char **out, struct cs_err *err)
{
    char text[CS_TIME_TEXT];
    *out = NULL;
    if (ms == 0)
        return CS_OK;
    cs_time_format(ms, text);
    *out = cs_arena_strdup(b->a, text);
    return *out == NULL ? build_nomem(err) : CS_OK;
}

/* Sets *out to "project/policy", or to "" if the policy is unknown. */
static enum cs_rc policy_name(struct cs_build *b, const char *id, const char **out,
                              struct cs_err *err)
{
    *out = "";
    for (size_t i = 0; i < b->n_heads; i++) {
        if (strcmp(b->heads[i].id, id) == 0)
            *out =
                cs_arena_printf(b->a, "%s/%s", cs_build_parent(b, &b->heads[i]), b->heads[i].slug);
    }
    return *out == NULL ? build_nomem(err) : CS_OK;
}

static enum cs_rc token(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__Token *m = body;
    struct cs_org_token *t = out;
    t->user = cs_build_slug(b, m->user_id);
    t->name = m->name;
    t->revoked = m->revoked;
    for (size_t i = 0; i < m->n_policy_ids && i < CS_ORG_MAX; i++)
        CS_TRY(policy_name(b, m->policy_ids[i], &t->policies.list[t->policies.n++], err));
    for (size_t i = 0; i < m->n_networks && i < CS_ORG_MAX; i++)
        t->networks.list[t->networks.n++] = m->networks[i];
    return format_time(b, m->expires_at_ms, &t->expires, err);
}

/* Formats the chain as concatenated PEM certificates. */
static enum cs_rc format_chain(struct cs_build *b, const Cs__Config__Certificate *m,
                               const char **out, struct cs_err *err)
{
    enum { LINE = 64, MAX_PEM = 1 << 20 };
    CS_AUTO_BUF pem = CS_BUF_INIT(MAX_PEM);
    for (size_t i = 0; i < m->n_chain; i++) {
        CS_AUTO_STR text = cs_base64_encode(m->chain[i].data, m->chain[i].len);
        if (text == NULL)
            return build_nomem(err);
        CS_TRY(cs_buf_add_str(&pem, "-----BEGIN CERTIFICATE-----\n", err));
        for (const char *p = text; *p != '\0'; p += strnlen(p, LINE))
            CS_TRY(cs_buf_addf(&pem, err, "%.*s\n", LINE, p));
        CS_TRY(cs_buf_add_str(&pem, "-----END CERTIFICATE-----\n", err));
    }
    *out = cs_arena_strndup(b->a, (const char *)pem.ptr, pem.len);
    return *out == NULL ? build_nomem(err) : CS_OK;
}

static enum cs_rc certificate(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__Certificate *m = body;
    struct cs_org_certificate *c = out;
    c->slug = m->slug;
    c->name = m->name;
    c->pool = m->pool;
    c->key = m->key_label;
    c->purpose = m->purpose;
    c->minimum_approvals = m->minimum_approvals;
    c->successor = null_if_empty(cs_build_slug(b, m->successor_id));
    if (m->successor_from_ms > 1)
        CS_TRY(format_time(b, m->successor_from_ms, &c->takes_over, err));
    CS_TRY(format_time(b, m->revoked_ms, &c->revoked, err));
    c->revocation_reason = null_if_empty(m->revocation_reason);
    return format_chain(b, m, &c->chain, err);
}

static enum cs_rc project(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__Project *m = body;
    struct cs_org_project *p = out;
    (void)err;
    p->slug = m->slug;
    p->name = m->name;
    p->description = null_if_empty(m->description);
    p->repository = null_if_empty(m->repository_url);
    export_user_list(b, m->named_reader_ids, m->n_named_reader_ids, m->reader_ids, m->n_reader_ids,
                     &p->readers);
    export_user_list(b, m->named_configurator_ids, m->n_named_configurator_ids, m->configurator_ids,
                     m->n_configurator_ids, &p->configurators);
    return CS_OK;
}

static enum cs_rc configuration(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__ArtifactConfiguration *m = body;
    struct cs_org_configuration *c = out;
    c->slug = m->slug;
    c->name = m->name;
    c->is_default = m->is_default;
    c->xml = cs_arena_strndup(b->a, (const char *)m->xml.data, m->xml.len);
    return c->xml == NULL ? build_nomem(err) : CS_OK;
}

static enum cs_rc policy(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__SigningPolicy *m = body;
    struct cs_org_policy *p = out;
    char **approvers = cs_arena_alloc(b->a, (m->n_approvers + 1) * sizeof(*approvers));
    if (approvers == NULL)
        return build_nomem(err);
    for (size_t i = 0; i < m->n_approvers; i++)
        approvers[i] = m->approvers[i]->user_id;
    p->slug = m->slug;
    p->name = m->name;
    p->certificate = cs_build_slug(b, m->certificate_id);
    p->quorum = m->quorum;
    export_user_list(b, m->named_approver_ids, m->n_named_approver_ids, approvers, m->n_approvers,
                     &p->approvers);
    export_user_list(b, m->named_submitter_ids, m->n_named_submitter_ids, m->submitter_ids,
                     m->n_submitter_ids, &p->submitters);
    p->assurance = cs_assurance_name(m->min_assurance, "none");
    p->hashes = m->hash_signing_allowed;
    p->approval_ttl_s = m->approval_ttl_s;
    p->signing_ttl_s = m->signing_ttl_s;
    p->retention_days = m->retention_days;
    p->signatures_per_hour = m->signatures_per_hour;
    p->revokes_older = m->revokes_older;
    ids_to_slugs(b, m->build_system_ids, m->n_build_system_ids, &p->build_systems);
    for (size_t i = 0; i < m->n_trusted_builds && i < CS_ORG_MAX; i++) {
        p->trusted_builds.list[i] = build_format_trusted_build(b, m->trusted_builds[i]);
        if (p->trusted_builds.list[p->trusted_builds.n++] == NULL)
            return build_nomem(err);
    }
    return CS_OK;
}

static enum cs_rc webhook(struct cs_build *b, const void *body, void *out, struct cs_err *err)
{
    const Cs__Config__Webhook *m = body;
    struct cs_org_webhook *h = out;
    (void)err;
    h->slug = m->slug;
    h->name = m->name;
    h->url = m->sealed_url.len > 0 ? m->masked_url : m->url;
    h->disabled = m->disabled;
    for (size_t i = 0; i < m->n_statuses && i < CS_ORG_MAX; i++)
        h->statuses.list[h->statuses.n++] = m->statuses[i];
    ids_to_slugs(b, m->project_ids, m->n_project_ids, &h->projects);
    return CS_OK;
}

static const struct {
    int kind;
    const ProtobufCMessageDescriptor *body;
    enum cs_rc (*export)(struct cs_build *b, const void *body, void *out, struct cs_err *err);
} rows[] = {{CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, &cs__config__organization__descriptor,
             organization},
            {CS__CONFIG__ENTITY_KIND__ENTITY_USER, &cs__config__user__descriptor, user},
            {CS__CONFIG__ENTITY_KIND__ENTITY_GROUP, &cs__config__group__descriptor, group},
            {CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN, &cs__config__token__descriptor, token},
            {CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, &cs__config__certificate__descriptor,
             certificate},
            {CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, &cs__config__project__descriptor, project},
            {CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION,
             &cs__config__artifact_configuration__descriptor, configuration},
            {CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY,
             &cs__config__signing_policy__descriptor, policy},
            {CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK, &cs__config__webhook__descriptor, webhook}};

enum cs_rc cs_build_export(struct cs_build *b, const struct cs_build_head *h, void *definition,
                           struct cs_err *err)
{
    ProtobufCMessage *m = NULL;
    size_t i = 0;
    while (i < sizeof(rows) / sizeof(rows[0]) && rows[i].kind != h->kind)
        i++;
    if (i == sizeof(rows) / sizeof(rows[0]))
        return cs_err_set(err, CS_UNSUPPORTED, "entities of kind %d cannot be exported", h->kind);
    CS_TRY(cs_message_unpack(rows[i].body, h->body, b->a, &m, err));
    return rows[i].export(b, m, definition, err);
}

const char *cs_build_parent(struct cs_build *b, const struct cs_build_head *h)
{
    ProtobufCMessage *m = NULL;
    size_t i = 0;
    while (i < sizeof(rows) / sizeof(rows[0]) && rows[i].kind != h->kind)
        i++;
    if (i == sizeof(rows) / sizeof(rows[0]) ||
        cs_message_unpack(rows[i].body, h->body, b->a, &m, NULL) != CS_OK)
        return "";
    const ProtobufCFieldDescriptor *f =
        protobuf_c_message_descriptor_get_field_by_name(rows[i].body, "project_id");
    if (f == NULL)
        f = protobuf_c_message_descriptor_get_field_by_name(rows[i].body, "user_id");
    const uint8_t *base = (const uint8_t *)m;
    return f == NULL ? "" : cs_build_slug(b, *(char *const *)(const void *)(base + f->offset));
}
