/* Generates, imports or finds a key in the HSM token at a gateway's request, and signs its CSR.
 *
 * Besides keyd_use.c, this is the only code in keyd that signs with a key (`lint key` checks
 * that). It signs only a CSR for that key or a self-signed certificate. Both are built here from
 * a request that a gateway signed, so no caller can supply the bytes to be signed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "codec/field.h"
#include "crypto/hash.h"
#include "crypto/request.h"
#include "keyd.h"
#include "keyd_import.h"
#include "keyd_label.h"
#include "trust/ownership.h"

#include "proto/commands.pb-c.h"
#include "proto/results.pb-c.h"
#include "proto/trust.pb-c.h"

#include <string.h>

/* KEY_EVENTS_VERSION is the first schema version whose readers know these events and count the
 * signing operations in them. */
enum { KEY_EVENTS_VERSION = 3, MAX_PEM = 16384, SERIAL = 16, DEFAULT_VALID_DAYS = 365 };
static const int64_t max_age_ms = 24 * 3600000LL; /* the scheduler gives up earlier */
static const int64_t skew_ms = 300000;            /* tolerated clock difference */
static const int64_t day_ms = 86400000;

/* A verified KeyRequested event. It lives in the arena of the worker's request. */
struct key_request {
    const Cs__Commands__KeyRequested *m;
    int64_t asked_at_ms;
    uint8_t sha256[CS_SHA256_SIZE]; /* of the signed payload; identifies this key generation */
    EVP_PKEY *imported;             /* borrowed; NULL unless the key comes from a PFX file */
};

/* Verifies that a gateway of this environment sent the request to this pool within the last day. */
static enum cs_rc verify_request(struct keyd *k, const Cs__Signer__KeydRequest *q,
                                 struct cs_arena *a, struct key_request *out, struct cs_err *err)
{
    struct cs_event e;
    CS_TRY(cs_open(k->opener, cs_field_bytes(&q->key_request), NULL, -1, a, &e, err));
    if (strcmp(e.type->name, "cs.commands.KeyRequested") != 0)
        return cs_err_code(err, CS_DENIED, "keyd.request", "a %s event is not a key request",
                           e.type->name);
    out->m = (const Cs__Commands__KeyRequested *)e.message;
    out->imported = NULL;
    out->asked_at_ms = e.header->occurred_at_ms;
    const int64_t age_ms = cs_now_ms() - out->asked_at_ms;
    if (CS_GUARD("keyd-make-pool") && strcmp(out->m->pool, k->o.pool) != 0)
        return cs_err_code(err, CS_DENIED, "keyd.pool",
                           "the key request is for signer pool '%.60s', not '%s'", out->m->pool,
                           k->o.pool);
    if (CS_GUARD("keyd-make-age") && (age_ms > max_age_ms + skew_ms || age_ms < -skew_ms))
        return cs_err_code(
            err, CS_DENIED, "keyd.old",
            "the key request is %lld minutes old and has expired; request the key again",
            (long long)(age_ms / 60000));
    cs_sha256(e.payload.ptr, e.payload.len, out->sha256);
    return CS_OK;
}

/* --- finding or creating the key -------------------------------------------------------------- */

static struct cs_bytes digest_of(const struct cs_key *key)
{
    return cs_bytes(key->spki_sha256, sizeof(key->spki_sha256));
}

static struct keyd_label label_of(const struct key_request *w)
{
    return (struct keyd_label){.organization_id = w->m->organization_id, .label = w->m->label};
}

static bool is_listed(const ProtobufCBinaryData *list, size_t n, const struct cs_key *key)
{
    for (size_t i = 0; i < n; i++) {
        if (cs_bytes_eq(cs_field_bytes(&list[i]), digest_of(key)))
            return true;
    }
    return false;
}

/* The registry decides for the keys that it knows, and the gateway's request for all others. */
static bool is_own(const struct keyd *k, const struct key_request *w, const struct cs_key *key)
{
    const Cs__Commands__KeyRequested *m = w->m;
    const enum cs_key_registered registered =
        cs_key_registered(cs_trust_registry(k->trust), digest_of(key), m->organization_id);
    if (registered != CS_KEY_UNREGISTERED)
        return registered == CS_KEY_REGISTERED_OWN || !CS_GUARD("keyd-make-organization");
    return !m->owned_keys_only || is_listed(m->owned_keys, m->n_owned_keys, key) ||
           is_listed(m->other_pool_keys, m->n_other_pool_keys, key) ||
           !CS_GUARD("keyd-make-owned-keys");
}

/* Sets *out to the key with that label in the token, or to NULL if the organization has none. */
static enum cs_rc find_own(const struct keyd *k, const struct key_request *w,
                           const char *token_label, const struct cs_key **out, struct cs_err *err)
{
    struct cs_err why = {0};
    const struct cs_key *key = NULL;
    const enum cs_rc rc = k->keys->find(k->keys->self, token_label, &key, &why);
    const bool absent = rc == CS_NOT_FOUND || (rc == CS_UNSUPPORTED && w->m->owned_keys_only);
    if (rc != CS_OK && !absent)
        return cs_err_code(err, rc, why.code, "%s", why.msg);
    *out = rc == CS_OK && is_own(k, w, key) ? key : NULL;
    return CS_OK;
}

static enum cs_rc check_key_pool(const struct keyd *k, const struct key_request *w,
                                 const struct cs_key *key, struct cs_err *err)
{
    const Cs__Trust__KeyAssignment *assigned =
        cs_key_assignment(cs_trust_registry(k->trust), digest_of(key));
    const bool other = assigned != NULL && assigned->pool[0] != '\0'
                           ? strcmp(assigned->pool, k->o.pool) != 0
                           : is_listed(w->m->other_pool_keys, w->m->n_other_pool_keys, key);
    if (!other || !CS_GUARD("keyd-make-key-pool"))
        return CS_OK;
    return cs_err_code(err, CS_INVALID, CS_KEY_OTHER_POOL,
                       "the key '%.100s' does not belong to the signer pool '%.100s': request its "
                       "CSR from its own pool",
                       w->m->label, k->o.pool);
}

/* A key that its minimum key policy protects must not get a self-signed certificate in addition
 * to its real one. */
static enum cs_rc may_certify(const struct keyd *k, const struct key_request *w,
                              const struct cs_key *key, struct cs_err *err)
{
    struct cs_floor f;
    const bool known = cs_trust_floor(k->trust, w->m->organization_id, k->o.pool, digest_of(key),
                                      &f, NULL) == CS_OK;
    if (!w->m->self_signed || !CS_GUARD("keyd-make-floor") ||
        (known && f.min_quorum == 0 && f.administrator_signatures == 0 &&
         f.min_assurance <= (int)CS__TRUST__ASSURANCE__ASSURANCE_SESSION))
        return CS_OK;
    return cs_err_code(err, CS_INVALID, "keys.protected",
                       "the key '%.100s' is a protected key, so it cannot sign a self-signed "
                       "certificate; request only a CSR",
                       w->m->label);
}

static enum cs_rc find_own_by_either_label(const struct keyd *k, const struct key_request *w,
                                           const char *suffixed, const struct cs_key **out,
                                           struct cs_err *err)
{
    CS_TRY(find_own(k, w, suffixed, out, err));
    return *out != NULL ? CS_OK : find_own(k, w, w->m->label, out, err);
}

/* A foreign key gives the same error as a missing one. */
static enum cs_rc find_existing(const struct keyd *k, const struct key_request *w,
                                const char *suffixed, const struct cs_key **out, struct cs_err *err)
{
    CS_TRY(find_own_by_either_label(k, w, suffixed, out, err));
    if (*out == NULL && keyd_refresh_keys(k))
        CS_TRY(find_own_by_either_label(k, w, suffixed, out, err));
    if (*out == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "keys.missing",
                           "this organization has no key labeled '%.100s'. If the key was created "
                           "directly in the HSM, ask an operator to assign it first: countersign "
                           "trust assign --spki-sha256 DIGEST --organization SLUG",
                           w->m->label);
    CS_TRY(check_key_pool(k, w, *out, err));
    return may_certify(k, w, *out, err);
}

/* A repeated request gets the key that its first attempt created, under either label. */
static enum cs_rc create_key(const struct keyd *k, const struct key_request *w,
                             const char *suffixed, const struct cs_key **out, struct cs_err *err)
{
    const struct cs_keys *keys = k->keys;
    const struct cs_key *own = NULL;
    char id[2 * CS_SHA256_SIZE + 1];
    struct cs_key_wanted wanted = {
        .label = w->m->label, .type = w->m->type, .id = id, .imported = w->imported};
    cs_hex_encode(w->sha256, sizeof(w->sha256), id);
    CS_TRY(find_own(k, w, suffixed, &own, err));
    if (own == NULL) {
        const enum cs_rc rc = keys->make(keys->self, &wanted, out, err);
        if (rc != CS_EXISTS || w->m->label_pending || !CS_GUARD("keyd-label-per-organization"))
            return rc;
        CS_TRY(find_own(k, w, w->m->label, &own, err));
        if (own != NULL)
            return rc;
    }
    wanted.label = suffixed;
    return keys->make(keys->self, &wanted, out, err);
}

static enum cs_rc find_key(const struct keyd *k, const struct key_request *w,
                           const struct cs_key **out, struct cs_err *err)
{
    char suffixed[KEYD_SUFFIXED_LABEL];
    struct cs_err why = {0};
    const struct keyd_label label = label_of(w);
    if (cs_pool_check(cs_trust_registry(k->trust), k->o.pool, label.organization_id, &why) != CS_OK)
        return cs_err_code(err, CS_INVALID, why.code, "%s", why.msg);
    keyd_label_suffixed(&label, suffixed);
    if (w->m->existing)
        return find_existing(k, w, suffixed, out, err);
    const enum cs_rc rc = create_key(k, w, suffixed, out, &why);
    if (rc == CS_EXISTS)
        return cs_err_code(err, rc, "keys.exists",
                           "this organization already has a key labeled '%.100s': choose another "
                           "label",
                           label.label);
    return rc == CS_OK ? CS_OK : cs_err_code(err, rc, why.code, "%s", why.msg);
}

/* --- the write-ahead record ------------------------------------------------------------------- */

static struct keyd_making *find_slot(struct keyd *k, const char *key_id)
{
    for (size_t i = 0; i < KEYD_MAKINGS; i++) {
        if (strcmp(k->makings[i].key_id, key_id) == 0)
            return &k->makings[i];
    }
    return NULL;
}

static void release_slot(struct keyd_making *s)
{
    cs_free(s->imported_certificates);
    *s = (struct keyd_making){0};
}

static struct keyd_about event_subject(const struct keyd_making *s)
{
    return (struct keyd_about){.aggregate_id = s->key_id,
                               .job_id = s->job_id,
                               .partition = s->partition,
                               .use_number = s->use_number};
}

static enum cs_rc seal_key_making(struct keyd *k, struct keyd_making *s, struct cs_arena *a,
                                  Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__KeyMaking m = CS__RESULTS__KEY_MAKING__INIT;
    const struct keyd_about of = event_subject(s);
    h.min_reader_version = KEY_EVENTS_VERSION;
    m.header = &h;
    m.key_id = s->key_id;
    m.job_id = s->job_id;
    m.key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, sizeof(s->spki_sha256)));
    m.first_use_number = s->use_number;
    m.uses = s->uses;
    m.keyd_boot_id = k->boot_id;
    return keyd_seal(k, &of, &m.base, a, &answer->started, err);
}

/* The slot keeps the file's certificates for the event that ends the import. */
static enum cs_rc import_key(const struct keyd *k, const Cs__Signer__KeydRequest *q,
                             const struct key_request *w, struct keyd_making *s,
                             const struct cs_key **out, struct cs_err *err)
{
    CS_CLEANUP(keyd_import_done) struct keyd_import file = {0};
    struct key_request with_key = *w;
    if (w->m->existing || w->m->self_signed)
        return cs_err_code(err, CS_INVALID, "keys.malformed",
                           "an import cannot name an existing key or a self-signed certificate");
    CS_TRY(keyd_import_read(k, w->m, cs_field_bytes(&q->encrypted_pfx), &file, err));
    with_key.imported = file.key;
    CS_TRY(find_key(k, &with_key, out, err));
    cs_free(s->imported_certificates);
    s->imported_certificates = CS_STEAL(file.certificates);
    return CS_OK;
}

static enum cs_rc prepare_key(struct keyd *k, const Cs__Signer__KeydRequest *q,
                              const struct key_request *w, struct keyd_making *s,
                              struct cs_err *err)
{
    char subject[CS_CSR_SUBJECT];
    const struct cs_key *key = NULL;
    if (!cs_uuid_valid(w->m->key_id) || !cs_uuid_valid(q->job_id))
        return cs_err_code(err, CS_INVALID, "keyd.job", "the key or the job has no valid ID");
    CS_TRY(cs_csr_subject(w->m->subject, w->m->label, subject,
                          err)); /* fail before a key is created */
    CS_TRY(w->m->pfx_sha256.len > 0 ? import_key(k, q, w, s, &key, err)
                                    : find_key(k, w, &key, err));
    memcpy(s->key_id, w->m->key_id, sizeof(s->key_id));
    memcpy(s->job_id, q->job_id, sizeof(s->job_id));
    memcpy(s->asked_sha256, w->sha256, sizeof(s->asked_sha256));
    memcpy(s->spki_sha256, key->spki_sha256, sizeof(s->spki_sha256));
    s->partition = q->partition;
    s->uses = w->m->self_signed ? 2 : 1;
    return keyd_next_uses(k, key, s->uses, &s->use_number, err);
}

enum cs_rc keyd_make(struct keyd *k, const Cs__Signer__KeydRequest *q, struct cs_arena *a,
                     Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    struct key_request w;
    CS_TRY(verify_request(k, q, a, &w, err));
    struct keyd_making *s = find_slot(k, w.m->key_id);
    if (s == NULL)
        s = find_slot(k, "");
    if (s == NULL)
        return cs_err_code(err, CS_RETRY, "keyd.busy",
                           "the key daemon is busy: %d keys are being generated", KEYD_MAKINGS);
    enum cs_rc rc = prepare_key(k, q, &w, s, err);
    if (rc == CS_OK)
        rc = seal_key_making(k, s, a, answer, err);
    if (rc != CS_OK)
        release_slot(s);
    return rc;
}

/* --- signing the CSR and the certificate ------------------------------------------------------ */

struct certifying {
    const struct keyd *k;
    const struct cs_key *key;
};

/* The signing callback. Pass it only to cs_csr_make and cs_self_signed_make below. */
static enum cs_rc certify_sign(void *self, const char *hash, struct cs_bytes digest,
                               struct cs_buf *out, struct cs_err *err)
{
    const struct certifying *c = self;
    const struct cs_keys *keys = c->k->keys;
    const struct cs_sign_input in = {.scheme = c->key->kind == CS_KEY_RSA ? CS_SCHEME_RSA_PKCS1
                                                                          : CS_SCHEME_ECDSA,
                                     .hash = hash,
                                     .digest = digest};
    return keys->sign(keys->self, c->key, &in, out, err);
}

/* Copies the PEM text into the response's arena. */
static enum cs_rc copy_pem(struct cs_buf *pem, struct cs_arena *a, char **out, struct cs_err *err)
{
    const char *text = cs_buf_cstr(pem);
    *out = text == NULL ? NULL : cs_arena_strdup(a, text);
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* Signs the key's CSR, and the self-signed certificate if one was requested. */
static enum cs_rc certify(struct keyd *k, const struct key_request *w, Cs__Results__KeyMade *m,
                          struct cs_arena *a, struct cs_err *err)
{
    CS_AUTO_BUF request = CS_BUF_INIT(MAX_PEM);
    CS_AUTO_BUF certificate = CS_BUF_INIT(MAX_PEM);
    struct certifying c = {.k = k};
    char type[CS_KEY_TYPE];
    const struct keyd_label label = label_of(w);
    CS_TRY(keyd_label_find(k, &label, cs_field_bytes(&m->key_spki_sha256), &c.key, err));
    if (!cs_bytes_eq(cs_bytes(c.key->spki_sha256, sizeof(c.key->spki_sha256)),
                     cs_field_bytes(&m->key_spki_sha256)))
        return cs_err_code(err, CS_RETRY, "keys.token",
                           "the key labeled '%.100s' in the HSM token has been replaced",
                           w->m->label);
    const struct cs_csr own_request = {
        .spki = c.key->spki, .subject = m->subject, .self = &c, .sign = certify_sign};
    const int64_t days = w->m->valid_days > 0 ? w->m->valid_days : DEFAULT_VALID_DAYS;
    const struct cs_self_signed as = {.serial = cs_bytes(w->sha256, SERIAL),
                                      .from_ms = w->asked_at_ms,
                                      .until_ms = w->asked_at_ms + days * day_ms};
    m->type = cs_arena_strdup(a, cs_key_type(c.key, type));
    CS_TRY(cs_csr_make(&own_request, &request, err));
    CS_TRY(copy_pem(&request, a, &m->request, err));
    if (m->uses == 1)
        return CS_OK;
    CS_TRY(cs_self_signed_make(&own_request, &as, &certificate, err));
    return copy_pem(&certificate, a, &m->certificate, err);
}

static enum cs_rc seal_key_made(struct keyd *k, const struct key_request *w,
                                const struct keyd_making *s, struct cs_arena *a,
                                Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Results__KeyMade m = CS__RESULTS__KEY_MADE__INIT;
    const struct keyd_about of = event_subject(s);
    char subject[CS_CSR_SUBJECT];
    CS_TRY(cs_csr_subject(w->m->subject, w->m->label, subject, err));
    h.min_reader_version = KEY_EVENTS_VERSION;
    m.header = &h;
    m.organization_id = w->m->organization_id;
    m.key_id = w->m->key_id;
    m.job_id = cs_field_text(s->job_id);
    m.pool = cs_field_text(k->o.pool);
    m.label = w->m->label;
    m.subject = subject;
    m.created = !w->m->existing;
    m.imported = s->imported_certificates != NULL;
    if (m.imported)
        m.certificate = s->imported_certificates;
    m.requested_by_older = w->m->header->schema_version <= CS_SCHEMA_BEFORE_OWNERSHIP;
    m.key_spki_sha256 = cs_field_data(cs_bytes(s->spki_sha256, sizeof(s->spki_sha256)));
    m.first_use_number = s->use_number;
    m.uses = s->uses;
    m.keyd_boot_id = k->boot_id;
    CS_TRY(certify(k, w, &m, a, err));
    return keyd_seal(k, &of, &m.base, a, &answer->made, err);
}

enum cs_rc keyd_certify(struct keyd *k, const Cs__Signer__KeydRequest *q, struct cs_arena *a,
                        Cs__Signer__KeydAnswer *answer, struct cs_err *err)
{
    struct key_request w;
    CS_TRY(verify_request(k, q, a, &w, err));
    struct keyd_making *s = find_slot(k, w.m->key_id);
    if (s == NULL || w.m->key_id[0] == '\0' ||
        memcmp(s->asked_sha256, w.sha256, sizeof(w.sha256)) != 0)
        return cs_err_code(err, CS_RETRY, "keyd.not_started",
                           "this signing operation has no write-ahead record");
    const enum cs_rc rc = seal_key_made(k, &w, s, a, answer, err);
    release_slot(s);
    return rc;
}
