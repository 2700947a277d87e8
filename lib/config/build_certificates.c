/* Builds certificate revisions: reads each chain, validates it and compares it with the other
 * certificates; see build.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "config/build_internal.h"

#include "base/clock.h"
#include "codec/field.h"
#include "config/certificate.h"
#include "config/subject_change.h"
#include "crypto/hash.h"

#include <string.h>

enum { SOON_DAYS = 30, DAY_MS = 86400000 };

/* Returns true if 'chain' is PEM text instead of a file name. */
static bool is_pem(const char *chain)
{
    return strstr(chain, "-----BEGIN ") != NULL;
}

/* Reads the chain with the leaf first, whatever order the certificates have in the file. */
static enum cs_rc read_chain(struct cs_build *b, const char *what, const char *name,
                             Cs__Config__Certificate *m, struct cs_err *err)
{
    CS_AUTO_BUF file = CS_BUF_INIT(CS_CHAIN_MAX_FILE);
    struct cs_chain chain;
    const char *path = "the chain";
    if (is_pem(name))
        CS_TRY(cs_buf_add_str(&file, name, err));
    else if (b->port->read(b->port->self, name, &file, &path, err) != CS_OK)
        return cs_err_wrap(err, "%s: cannot read the chain file", what);
    if (cs_chain_read(cs_buf_view(&file), b->a, &chain, err) != CS_OK)
        return cs_err_wrap(err, "%s: %s", what, path);
    m->chain = cs_arena_alloc(b->a, chain.n * sizeof(*m->chain));
    if (m->chain == NULL)
        return build_nomem(err);
    for (size_t i = 0; i < chain.n; i++)
        m->chain[m->n_chain++] = cs_field_data(chain.list[i]);
    if (chain.others > 0)
        build_warn(b, what,
                   "%zu other certificates in %s are not part of its chain and are ignored",
                   chain.others, path);
    if (chain.private_key)
        build_warn(b, what,
                   "%s also contains a private key, which is not needed; remove it from the file",
                   path);
    return CS_OK;
}

static bool has_policy(const struct cs_organization *o, const char *certificate)
{
    for (size_t i = 0; i < o->n_projects; i++) {
        for (size_t k = 0; k < o->projects[i].n_policies; k++) {
            if (strcmp(o->projects[i].policies[k].certificate, certificate) == 0)
                return true;
        }
    }
    return false;
}

/* Rejects a certificate whose signatures would not verify. A certificate that is already
 * configured causes only a warning, so that the rest of the file can still be applied. A
 * certificate that is not valid yet is accepted as long as no signing policy uses it. */
static enum cs_rc validate_certificate(struct cs_build *b, const struct cs_organization *o,
                                       const struct cs_org_certificate *c, const char *what,
                                       const struct built_certificate *at, struct cs_err *err)
{
    const int64_t now = cs_now_ms();
    const int64_t left_ms = at->facts.not_after_ms - now;
    struct cs_err why = {0};
    const enum cs_rc rc = cs_certificate_accept(&at->m, now, &why);
    const bool not_yet_valid = strcmp(why.code, "certificate.not_yet_valid") == 0;
    if (rc != CS_OK && !at->known && !(not_yet_valid && !has_policy(o, c->slug))) {
        *err = why;
        return cs_err_wrap(err, "%s", what);
    }
    if (rc != CS_OK && cs_certificate_check(&at->m, now, NULL, &why) == CS_OK)
        build_warn(b, what,
                   "its signatures will not verify unless its issuer is a trusted root: %s",
                   why.msg);
    else if (rc != CS_OK)
        build_warn(b, what, "it cannot be used for signing: %s", why.msg);
    else if (cs_certificate_standing(&at->m, &why) != CS_OK)
        build_warn(b, what, "it cannot be used for new signatures: %s", why.msg);
    else if (left_ms < (int64_t)SOON_DAYS * DAY_MS)
        build_warn(b, what, "it expires in %lld days; request a new one from your CA",
                   (long long)(left_ms / DAY_MS));
    if (strcmp(at->facts.subject, at->facts.issuer) == 0 && strcmp(c->purpose, "test") != 0)
        build_warn(b, what,
                   "it is self-signed: its signatures verify only on machines that trust this "
                   "certificate");
    return CS_OK;
}

/* A key has only one public key. If two certificates name the same key but have different public
 * keys, one of them is wrong. */
static enum cs_rc check_key(struct cs_build *b, const char *what, const struct built *w,
                            const struct built_certificate *at, struct cs_err *err)
{
    const int64_t now = cs_now_ms();
    for (size_t i = 0; i < w->n_certificates; i++) {
        const struct built_certificate *other = &w->certificates[i];
        if (other == at || other->m.n_chain == 0 || strcmp(other->m.pool, at->m.pool) != 0 ||
            strcmp(other->m.key_label, at->m.key_label) != 0 ||
            memcmp(other->facts.spki_sha256, at->facts.spki_sha256, CS_SHA256_SIZE) == 0)
            continue;
        if ((other->known && at->known) || other->facts.not_after_ms < now)
            build_warn(b, what,
                       "it and certificate %s both name the key '%s', but their public keys differ",
                       other->slug, at->m.key_label);
        else
            return cs_err_code(err, CS_INVALID, "certificate.other_key",
                               "%s: it names the key '%s' of pool %s, as certificate %s does, but "
                               "their public keys differ; correct 'key' or 'chain'",
                               what, at->m.key_label, at->m.pool, other->slug);
    }
    return CS_OK;
}

/* The successor must be another certificate in the file, or an existing one. */
static enum cs_rc set_successor(struct cs_build *b, const struct cs_organization *o,
                                const struct cs_org_certificate *c, const struct built *w,
                                Cs__Config__Certificate *m, struct cs_err *err)
{
    const char *id = NULL;
    const char *what = NULL;
    bool known = false;
    if (c->successor == NULL)
        return CS_OK;
    CS_TRY(build_display_name(b, "certificate", c->slug, &what, err));
    for (size_t i = 0; i < o->n_certificates; i++)
        known = known || strcmp(o->certificates[i].slug, c->successor) == 0;
    for (size_t i = 0; i < w->n_certificates; i++)
        known = known || strcmp(w->certificates[i].slug, c->successor) == 0;
    if (!known)
        return build_unknown_slug(b, w, what, "certificate", c->successor, err);
    if (strcmp(c->slug, c->successor) == 0)
        return cs_err_set(err, CS_INVALID, "%s: a certificate cannot be its own successor", what);
    CS_TRY(build_derive_id(b, "certificate", b->organization_id, c->successor, &id, err));
    m->successor_id = build_text(id);
    m->successor_from_ms = 1;
    return c->takes_over == NULL ? CS_OK : cs_time_parse(c->takes_over, &m->successor_from_ms, err);
}

static void warn_of_subject_change(struct cs_build *b, const char *what,
                                   const Cs__Config__Certificate *current,
                                   const Cs__Config__Certificate *next)
{
    const char *warning = current == NULL ? NULL : cs_subject_change_warning(current, next, b->a);
    if (warning != NULL)
        build_warn(b, what, "%s", warning);
}

void build_check_successors(struct cs_build *b, const struct built *w)
{
    for (size_t i = 0; i < w->n_certificates; i++) {
        const Cs__Config__Certificate *m = &w->certificates[i].m;
        const char *what = NULL;
        if (m->successor_id[0] == '\0' ||
            build_display_name(b, "certificate", m->slug, &what, NULL) != CS_OK)
            continue;
        const Cs__Config__Certificate *before =
            (const Cs__Config__Certificate *)build_previous_body(
                b, m->id, &cs__config__certificate__descriptor);
        const bool replaced = before != NULL && before->successor_from_ms <= cs_now_ms() &&
                              strcmp(before->successor_id, m->successor_id) == 0;
        for (size_t k = 0; !replaced && k < w->n_certificates; k++) {
            if (strcmp(w->certificates[k].m.id, m->successor_id) == 0)
                warn_of_subject_change(b, what, m, &w->certificates[k].m);
        }
    }
}

/* Returns the member that the user must correct. A member that is absent from a file has no line
 * number, so in that case returns the other revocation member. */
static const void *revocation_at(const struct cs_build *b, const struct cs_org_certificate *c,
                                 const char *code)
{
    if (strcmp(code, "revocation.chain") == 0)
        return &c->chain;
    const bool reason = strcmp(code, "revocation.reason") == 0;
    const bool is_set = (reason ? c->revocation_reason : c->revoked) != NULL;
    return reason == (is_set || b->alone) ? (const void *)&c->revocation_reason : &c->revoked;
}

static enum cs_rc set_revocation(struct cs_build *b, const struct cs_org_certificate *c,
                                 const char *what, const Cs__Config__Certificate *before,
                                 Cs__Config__Certificate *m, struct cs_err *err)
{
    if (c->revoked != NULL) {
        CS_TRY(build_error_at(b, &c->revoked, cs_time_parse(c->revoked, &m->revoked_ms, err)));
        m->revoked_ms = m->revoked_ms == 0 ? 1 : m->revoked_ms;
    }
    m->revocation_reason = build_text(c->revocation_reason);
    if (cs_certificate_revocation(before, m, cs_now_ms(), err) == CS_OK) {
        if (before != NULL && before->revoked_ms != 0 && m->revoked_ms == 0)
            build_warn(b, what,
                       "it is no longer marked as revoked: signing policies that name it will sign "
                       "with it again");
        return CS_OK;
    }
    return build_error_at(b, revocation_at(b, c, err->code), cs_err_wrap(err, "%s", what));
}

enum cs_rc build_certificate(struct cs_build *b, const struct cs_organization *o,
                             const struct cs_org_certificate *c, struct built *w,
                             struct cs_err *err)
{
    const char *id = NULL;
    const char *what = NULL;
    void *slot = NULL;
    CS_TRY(build_display_name(b, "certificate", c->slug, &what, err));
    CS_TRY(build_derive_id(b, "certificate", b->organization_id, c->slug, &id, err));
    CS_TRY(build_error_at(
        b, &c->slug, build_find_slot(b, BUILD_LIST(w, certificates), c->slug, what, &slot, err)));
    struct built_certificate *out = slot;
    *out = (struct built_certificate){.slug = c->slug};
    cs__config__certificate__init(&out->m);
    CS_TRY(build_error_at(b, &c->chain, read_chain(b, what, c->chain, &out->m, err)));
    CS_TRY(build_error_at(
        b, &c->chain, cs_certificate_describe(cs_field_bytes(&out->m.chain[0]), &out->facts, err)));
    out->m.id = build_text(id);
    out->m.organization_id = build_text(b->organization_id);
    out->m.slug = build_text(c->slug);
    out->m.name = build_text(c->name);
    out->m.pool = build_text(c->pool);
    out->m.key_label = build_text(c->key);
    out->m.spki_sha256 =
        (ProtobufCBinaryData){.data = out->facts.spki_sha256, .len = CS_SHA256_SIZE};
    out->m.key_type = out->facts.key_type;
    out->m.purpose = build_text(c->purpose);
    out->m.minimum_approvals = (uint32_t)c->minimum_approvals;
    const Cs__Config__Certificate *before = (const Cs__Config__Certificate *)build_previous_body(
        b, id, &cs__config__certificate__descriptor);
    out->known = cs_certificate_same(before, &out->m);
    warn_of_subject_change(b, what, before, &out->m);
    CS_TRY(set_revocation(b, c, what, before, &out->m, err));
    CS_TRY(build_error_at(b, &c->successor, set_successor(b, o, c, w, &out->m, err)));
    CS_TRY(build_error_at(b, &c->chain, validate_certificate(b, o, c, what, out, err)));
    CS_TRY(build_error_at(b, &c->key, check_key(b, what, w, out, err)));
    const struct build_entity_ref e = {
        .kind = CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, .id = id, .what = what};
    return build_emit_revision(b, &e, &out->m.base, err);
}
