/* Builds the revisions of projects, artifact configurations and signing policies; see build.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/build_internal.h"
#include "model/assurance.h"

#include "base/clock.h"
#include "codec/field.h"
#include "config/artifact/artifact.h"
#include "config/artifact/inline.h"
#include "crypto/hash.h"
#include "crypto/mail_identity.h"

#include <string.h>

/* Returns the reader version that the XML needs, or 0 if it cannot be parsed. The gateway then
 * rejects it with the reason. */
static uint32_t required_reader(struct cs_build *b, const ProtobufCBinaryData *xml)
{
    struct cs_artifact *c = cs_arena_alloc(b->a, sizeof(*c));
    return c != NULL && cs_artifact_parse(cs_field_bytes(xml), b->a, c, NULL) == CS_OK
               ? cs_artifact_reader(c)
               : 0;
}

enum cs_rc build_configuration(struct cs_build *b, const char *project_id,
                               const struct cs_org_configuration *c, struct cs_err *err)
{
    Cs__Config__ArtifactConfiguration m = CS__CONFIG__ARTIFACT_CONFIGURATION__INIT;
    CS_AUTO_BUF file = CS_BUF_INIT(48 * 1024);
    const char *id = NULL;
    const char *what = NULL;
    const char *path = NULL;
    CS_TRY(build_display_name(b, "artifact configuration", c->slug, &what, err));
    CS_TRY(build_derive_id(b, "artifact-configuration", project_id, c->slug, &id, err));
    if ((c->xml == NULL) == (c->file == NULL))
        return build_error_at(
            b, c, cs_err_set(err, CS_INVALID, "%s: specify either 'xml' or 'file'", what));
    m.id = build_text(id);
    m.organization_id = build_text(b->organization_id);
    m.project_id = build_text(project_id);
    m.slug = build_text(c->slug);
    m.name = build_text(c->name);
    m.is_default = c->is_default;
    if (c->file != NULL) {
        CS_TRY(
            build_error_at(b, &c->file, b->port->read(b->port->self, c->file, &file, &path, err)));
        if (cs_artifact_check(cs_buf_view(&file), err) != CS_OK)
            return build_error_at(b, &c->file, cs_err_wrap(err, "%s: %s", what, path));
        m.xml = cs_field_data(cs_buf_view(&file));
    } else {
        m.xml = cs_field_data(cs_bytes_str(c->xml));
    }
    m.reader = required_reader(b, &m.xml);
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION, .id = id, .what = what};
    return build_emit_revision(b, &e, &m.base, err);
}

/* keyd uses the person hash to detect that two approvers are the same person. */
static enum cs_rc set_person_hash(struct cs_build *b, const char *policy_id, const char *email,
                                  Cs__Config__Approver *out, struct cs_err *err)
{
    out->person_hash.data = cs_arena_alloc(b->a, CS_SHA256_SIZE);
    out->person_hash.len = CS_SHA256_SIZE;
    if (out->person_hash.data == NULL)
        return build_nomem(err);
    return cs_person_hash(policy_id, email == NULL ? "" : email, out->person_hash.data, err);
}

/* Looks up the address of a user that the definitions do not include. */
static enum cs_rc load_address(struct cs_build *b, struct built_user *u, struct cs_err *err)
{
    const char *name = NULL;
    return u->email != NULL || b->port->known == NULL
               ? CS_OK
               : b->port->known(b->port->self, u->m.id, &name, &u->email, err);
}

static enum cs_rc set_approvers(struct cs_build *b, const struct built *w,
                                const struct cs_org_policy *p, const char *what,
                                Cs__Config__SigningPolicy *m, struct cs_err *err)
{
    struct build_user_list named;
    CS_TRY(build_resolve_users(b, w, &p->approvers, what, &named, err));
    Cs__Config__Approver *all = cs_arena_alloc(b->a, (named.n + 1) * sizeof(*all));
    m->approvers = cs_arena_alloc(b->a, (named.n + 1) * sizeof(*m->approvers));
    if (all == NULL || m->approvers == NULL)
        return build_nomem(err);
    m->named_approver_ids = named.named;
    m->n_named_approver_ids = named.n_named;
    for (size_t i = 0; i < named.n; i++) {
        struct built_user *u = build_find_user_by_id(w, named.ids[i]);
        if (u == NULL) /* a member of a group that itself has an error */
            continue;
        CS_TRY(load_address(b, u, err));
        if (u->m.is_ci)
            return cs_err_set(err, CS_INVALID, "%s: the CI user '%s' cannot be an approver", what,
                              u->slug);
        CS_TRY(build_check_not_erased(u, what, "'approvers'", err));
        cs__config__approver__init(&all[i]);
        all[i].user_id = u->m.id;
        all[i].address_hash = u->m.address_hash;
        all[i].address_salt = u->m.address_salt;
        if (cs_assurance_parse(p->assurance) == (int)CS__TRUST__ASSURANCE__ASSURANCE_PASSKEY) {
            all[i].passkeys = u->m.passkeys;
            all[i].n_passkeys = u->m.n_passkeys;
        }
        CS_TRY(set_person_hash(b, m->id, u->email, &all[i], err));
        m->approvers[m->n_approvers++] = &all[i];
    }
    return CS_OK;
}

static enum cs_rc parse_assurance(const char *name, const char *what, Cs__Trust__Assurance *out,
                                  struct cs_err *err)
{
    const int value = cs_assurance_parse(name);
    if (value >= 0) {
        *out = (Cs__Trust__Assurance)value;
        return CS_OK;
    }
    return cs_err_set(err, CS_INVALID,
                      "%s: invalid assurance '%s': expected none, session, email-token, "
                      "session+email-token or passkey",
                      what, name);
}

/* Definitions have no field for the timestamp policy, so a single-entity change keeps the
 * previous value. Otherwise it is "required". */
static char *timestamp_policy_of(struct cs_build *b, const char *id)
{
    const Cs__Config__SigningPolicy *before =
        (const Cs__Config__SigningPolicy *)build_previous_body(
            b, id, &cs__config__signing_policy__descriptor);
    return build_text(b->alone && before != NULL && before->timestamp_policy[0] != '\0'
                          ? before->timestamp_policy
                          : "required");
}

/* Returns the certificate that signs now, by following every successor that has taken over. */
static const struct built_certificate *current_certificate(const struct built *w,
                                                           const struct built_certificate *c)
{
    const int64_t now = cs_now_ms();
    for (size_t steps = 0; steps < w->n_certificates; steps++) {
        const struct built_certificate *next = NULL;
        for (size_t i = 0; i < w->n_certificates && c->m.successor_from_ms <= now; i++) {
            if (c->m.successor_id[0] != '\0' && w->certificates[i].m.n_chain > 0 &&
                strcmp(w->certificates[i].m.id, c->m.successor_id) == 0)
                next = &w->certificates[i];
        }
        if (next == NULL)
            return c;
        c = next;
    }
    return c; /* the successors form a cycle */
}

/* Counts as the scheduler does: a submitter, its owner and disabled users cannot approve. */
static size_t count_eligible_approvers(const struct built *w, const Cs__Config__SigningPolicy *m,
                                       const Cs__Config__User *submitter)
{
    size_t n = 0;
    for (size_t i = 0; i < m->n_approvers; i++) {
        const struct built_user *u = build_find_user_by_id(w, m->approvers[i]->user_id);
        n += u != NULL && !u->m.disabled && strcmp(u->m.id, submitter->id) != 0 &&
             strcmp(u->m.id, submitter->responsible_user_id) != 0;
    }
    return n;
}

/* This is only a warning, so that it never blocks disabling an approver. */
static void warn_of_missing_approvers(struct cs_build *b, const struct built *w,
                                      const Cs__Config__SigningPolicy *m, const char *what)
{
    for (size_t i = 0; i < m->n_submitter_ids; i++) {
        const struct built_user *u = build_find_user_by_id(w, m->submitter_ids[i]);
        if (u == NULL || u->m.disabled)
            continue;
        const size_t eligible = count_eligible_approvers(w, m, &u->m);
        if (eligible < m->quorum) {
            build_warn(b, what,
                       "requests from '%s' will fail, because too few approvers are eligible "
                       "(required: %u, eligible: %zu); the submitter, its owner and disabled users "
                       "cannot approve, so add an approver",
                       u->slug, m->quorum, eligible);
            return;
        }
    }
}

enum cs_rc build_policy(struct cs_build *b, const struct built *w, const char *project_id,
                        const struct cs_org_policy *p, struct cs_err *err)
{
    Cs__Config__SigningPolicy m = CS__CONFIG__SIGNING_POLICY__INIT;
    struct build_user_list submitters;
    const char *id = NULL;
    const char *what = NULL;
    const struct built_certificate *c = NULL;
    CS_TRY(build_display_name(b, "signing policy", p->slug, &what, err));
    CS_TRY(build_derive_id(b, "signing-policy", project_id, p->slug, &id, err));
    for (size_t i = 0; i < w->n_certificates; i++) {
        if (strcmp(w->certificates[i].slug, p->certificate) == 0)
            c = &w->certificates[i];
    }
    if (c == NULL)
        return build_error_at(b, &p->certificate,
                              build_unknown_slug(b, w, what, "certificate", p->certificate, err));
    c = current_certificate(w, c);
    m.id = build_text(id);
    CS_TRY(build_error_at(b, &p->approvers, set_approvers(b, w, p, what, &m, err)));
    CS_TRY(build_resolve_users(b, w, &p->submitters, what, &submitters, err));
    m.submitter_ids = submitters.ids;
    m.n_submitter_ids = submitters.n;
    m.named_submitter_ids = submitters.named;
    m.n_named_submitter_ids = submitters.n_named;
    CS_TRY(build_trusted_builds(b, w, p, what, &m, err));
    CS_TRY(build_error_at(b, &p->assurance,
                          parse_assurance(p->assurance, what, &m.min_assurance, err)));
    if ((uint64_t)p->quorum > m.n_approvers)
        return build_error_at(
            b, &p->quorum,
            cs_err_set(err, CS_INVALID,
                       "%s: the number of required approvals (%lld) exceeds the number of "
                       "approvers (%zu); add approvers or lower 'quorum'",
                       what, (long long)p->quorum, m.n_approvers));
    m.organization_id = build_text(b->organization_id);
    m.project_id = build_text(project_id);
    m.slug = build_text(p->slug);
    m.name = build_text(p->name);
    m.certificate_id = c->m.id;
    m.certificate_sha256 = cs_field_data(cs_bytes(c->facts.sha256, CS_SHA256_SIZE));
    m.key_spki_sha256 = c->m.spki_sha256;
    m.quorum = (uint32_t)p->quorum;
    m.hash_signing_allowed = p->hashes;
    m.approval_ttl_s = (uint32_t)p->approval_ttl_s;
    m.signing_ttl_s = (uint32_t)p->signing_ttl_s;
    m.revokes_older = p->revokes_older;
    m.signatures_per_hour = (uint32_t)p->signatures_per_hour;
    m.pool = c->m.pool;
    m.timestamp_policy = timestamp_policy_of(b, id);
    m.retention_days = (uint32_t)p->retention_days;
    warn_of_missing_approvers(b, w, &m, what);
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, .id = id, .what = what};
    return build_emit_revision(b, &e, &m.base, err);
}

static enum cs_rc build_children(struct cs_build *b, const struct built *w, const char *id,
                                 const struct cs_org_project *p, struct cs_err *err)
{
    for (size_t i = 0; i < p->n_configurations; i++)
        CS_TRY(build_report_and_continue(b, build_configuration(b, id, &p->configurations[i], err),
                                         err));
    for (size_t i = 0; i < p->n_policies; i++)
        CS_TRY(build_report_and_continue(b, build_policy(b, w, id, &p->policies[i], err), err));
    return CS_OK;
}

static enum cs_rc set_project_users(struct cs_build *b, const struct built *w,
                                    const struct cs_org_project *p, const char *what,
                                    Cs__Config__Project *m, struct cs_err *err)
{
    struct build_user_list readers;
    struct build_user_list configurators;
    CS_TRY(build_resolve_users(b, w, &p->readers, what, &readers, err));
    CS_TRY(build_resolve_users(b, w, &p->configurators, what, &configurators, err));
    m->reader_ids = readers.ids;
    m->n_reader_ids = readers.n;
    m->named_reader_ids = readers.named;
    m->n_named_reader_ids = readers.n_named;
    m->configurator_ids = configurators.ids;
    m->n_configurator_ids = configurators.n;
    m->named_configurator_ids = configurators.named;
    m->n_named_configurator_ids = configurators.n_named;
    return CS_OK;
}

enum cs_rc build_project(struct cs_build *b, struct built *w, const struct cs_org_project *p,
                         struct cs_err *err)
{
    Cs__Config__Project m = CS__CONFIG__PROJECT__INIT;
    const char *id = NULL;
    const char *what = NULL;
    void *slot = NULL;
    CS_TRY(build_display_name(b, "project", p->slug, &what, err));
    CS_TRY(build_derive_id(b, "project", b->organization_id, p->slug, &id, err));
    CS_TRY(build_error_at(b, &p->slug,
                          build_find_slot(b, BUILD_LIST(w, projects), p->slug, what, &slot, err)));
    *(struct built_project *)slot =
        (struct built_project){.slug = p->slug, .id = build_text(id), .words = p};
    CS_TRY(build_report_and_continue(b, set_project_users(b, w, p, what, &m, err), err));
    m.id = build_text(id);
    m.organization_id = build_text(b->organization_id);
    m.slug = build_text(p->slug);
    m.name = build_text(p->name);
    m.description = build_text(p->description);
    m.repository_url = build_text(p->repository);
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, .id = id, .what = what};
    CS_TRY(build_emit_revision(b, &e, &m.base, err));
    return b->alone ? CS_OK : build_children(b, w, id, p, err);
}
