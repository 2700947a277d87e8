/* From a verified authorization to the bytes that a key signs, and the signature. Only this file
 * sees inside a use. SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "base/guard.h"
#include "base/mem.h"
#include "crypto/request.h"
#include "keyd.h"
#include "keyd_label.h"
#include "signature/signature.h"
#include "trust/ownership.h"

#include "proto/common.pb-c.h"

#include <string.h>

enum { MAX_SIGNATURE = 2048 };

/* One signature. */
struct one {
    const struct cs_authorized_item *item;
    struct keyd_digest over;
    struct cs_sign_input input;
    uint8_t digest[CS_SIGNATURE_DIGEST]; /* input.digest points here */
    bool der;                            /* ECDSA as DER instead of r||s */
};

struct keyd_use {
    struct cs_authorized *authorized; /* owned */
    const struct cs_key *key;         /* borrowed from the token */
    size_t n;
    struct one *of; /* owned */
};

void keyd_use_free(struct keyd_use *u)
{
    if (u == NULL)
        return;
    cs_authorized_free(u->authorized);
    cs_free(u->of);
    cs_free(u);
}

void keyd_use_freep(struct keyd_use **u)
{
    keyd_use_free(*u);
    *u = NULL;
}

const struct cs_authorized *keyd_use_authorized(const struct keyd_use *u)
{
    return u->authorized;
}

const struct cs_key *keyd_use_key(const struct keyd_use *u)
{
    return u->key;
}

size_t keyd_use_count(const struct keyd_use *u)
{
    return u->n;
}

struct keyd_one keyd_use_at(const struct keyd_use *u, size_t i)
{
    const struct one *o = &u->of[i];
    return (struct keyd_one){.item = o->item, .over = &o->over, .signed_digest = o->input.digest};
}

/* SIZE_MAX: there is none. */
static size_t find_item(const struct cs_authorized *authorized, const char *item_id)
{
    const struct cs_authorized_item *items = NULL;
    const size_t n = cs_authorized_items(authorized, &items);
    size_t i = 0;
    while (i < n && strcmp(items[i].item_id, item_id) != 0)
        i++;
    return i < n && items[i].same_as == i ? i : SIZE_MAX;
}

/* What the directive has signed. */
static enum cs_rc directive(const struct keyd_use *use, struct one *o, struct cs_err *err)
{
    const struct cs_signature_of of = {.authorized = use->authorized,
                                       .item = o->item,
                                       .digest = cs_bytes(o->over.digest, o->over.len)};
    size_t n = 0;
    CS_TRY(cs_signature_digest(&of, o->digest, &n, err));
    const bool pss = strcmp(o->item->rsa_padding, "pss") == 0;
    o->input.digest = cs_bytes(o->digest, n);
    o->input.hash = o->item->digest_algorithm;
    o->input.scheme = use->key->kind != CS_KEY_RSA ? CS_SCHEME_ECDSA
                      : pss                        ? CS_SCHEME_RSA_PSS
                                                   : CS_SCHEME_RSA_PKCS1;
    o->der = use->key->kind == CS_KEY_EC;
    return CS_OK;
}

static const char *hash_name(const Cs__Common__HashPayload *p)
{
    static const struct {
        const char *oid;
        size_t len;
        const char *name;
    } rows[] = {{"2.16.840.1.101.3.4.2.1", 32, "sha256"},
                {"2.16.840.1.101.3.4.2.2", 48, "sha384"},
                {"2.16.840.1.101.3.4.2.3", 64, "sha512"}};
    const bool by_length = p->algorithm == CS__COMMON__HASH_PAYLOAD__ALGORITHM__ECDSA;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (p->hash.len == rows[i].len && (by_length || strcmp(p->hash_oid, rows[i].oid) == 0))
            return rows[i].name;
    }
    return NULL;
}

static enum cs_rc raw_hash(const Cs__Common__HashPayload *p, const struct cs_key *key,
                           struct one *o, struct cs_err *err)
{
    const bool ec = p->algorithm == CS__COMMON__HASH_PAYLOAD__ALGORITHM__ECDSA;
    const char *name = hash_name(p);
    if (name == NULL)
        return cs_err_code(
            err, CS_INVALID, "hash.algorithm",
            "the hash (%zu bytes, OID \"%.40s\") is not a valid SHA-256, SHA-384 or SHA-512 hash",
            p->hash.len, p->hash_oid);
    if (ec != (key->kind == CS_KEY_EC))
        return cs_err_code(err, CS_INVALID, "hash.key_type",
                           "the certificate's key is %s, but the request asks for %s",
                           key->kind == CS_KEY_EC ? "an EC key" : "an RSA key",
                           ec ? "Ecdsa" : "an RSA signature");
    memcpy(o->digest, p->hash.data, p->hash.len);
    o->input.digest = cs_bytes(o->digest, p->hash.len);
    o->input.hash = name;
    o->input.scheme = ec ? CS_SCHEME_ECDSA
                      : p->algorithm == CS__COMMON__HASH_PAYLOAD__ALGORITHM__RSA_PSS
                          ? CS_SCHEME_RSA_PSS
                          : CS_SCHEME_RSA_PKCS1;
    o->der = ec && p->ecdsa_format == CS__COMMON__HASH_PAYLOAD__ECDSA_FORMAT__ASN1;
    return CS_OK;
}

/* The token forgets what it told us: when the right key is back, it is found. */
static enum cs_rc compare(struct keyd *k, const struct cs_key *key, const char *label,
                          struct cs_bytes spki_sha256, struct cs_err *err)
{
    if (!CS_GUARD("keyd-key") ||
        cs_bytes_eq(cs_bytes(key->spki_sha256, sizeof(key->spki_sha256)), spki_sha256))
        return CS_OK;
    k->keys->forget(k->keys->self);
    return cs_err_code(
        err, CS_DENIED, "keyd.other_key",
        "the HSM key '%.60s' does not match the certificate; correct the certificate's 'key' or "
        "'chain' (countersign config apply), or put the correct key into the HSM token",
        label);
}

static enum cs_rc is_the_key(struct keyd *k, const struct keyd_use *use, struct cs_err *err)
{
    return compare(k, use->key, cs_authorized_key_label(use->authorized),
                   cs_authorized_key_spki_sha256(use->authorized), err);
}

enum cs_rc keyd_look(struct keyd *k, const Cs__Signer__KeydRequest *q, struct cs_err *err)
{
    const struct cs_key *key = NULL;
    const struct keyd_label label = {.organization_id = q->organization_id, .label = q->key_label};
    const struct cs_bytes spki_sha256 = cs_bytes(q->key_spki_sha256.data, q->key_spki_sha256.len);
    CS_TRY(keyd_label_find(k, &label, spki_sha256, &key, err));
    return compare(k, key, q->key_label, spki_sha256, err);
}

/* keyd knows only the owners that the registry names. The gateway and the scheduler check the
 * other keys. */
static enum cs_rc check_owner(const struct keyd *k, const struct cs_authorized *a,
                              struct cs_err *err)
{
    const struct cs_key_records none = {0};
    const struct cs_key_access access = {.organization_id = cs_authorized_organization_id(a),
                                         .pool = k->o.pool,
                                         .spki_sha256 = cs_authorized_key_spki_sha256(a),
                                         .certificate_id = cs_authorized_certificate_id(a)};
    struct cs_key_status status;
    if (CS_GUARD("keyd-key-owner"))
        CS_TRY(cs_key_check(cs_trust_registry(k->trust), &none, &access, &status, err));
    return CS_OK;
}

static enum cs_rc find_owned_key(const struct keyd *k, struct keyd_use *use, struct cs_err *err)
{
    const struct cs_authorized *a = use->authorized;
    const struct keyd_label label = {.organization_id = cs_authorized_organization_id(a),
                                     .label = cs_authorized_key_label(a)};
    CS_TRY(check_owner(k, a, err));
    return keyd_label_find(k, &label, cs_authorized_key_spki_sha256(a), &use->key, err);
}

enum cs_rc keyd_use_check_again(const struct keyd *k, const struct keyd_use *u, struct cs_err *err)
{
    CS_TRY(cs_evidence_verify_again(k->opener, k->trust, u->authorized, cs_now_ms(), err));
    return check_owner(k, u->authorized, err);
}

/* Not the verifier's question: it judges what was signed long ago, too. */
static enum cs_rc certificate_signs(struct keyd *k, const struct cs_authorized *authorized,
                                    struct cs_err *err)
{
    const struct cs_bytes *chain = NULL;
    struct cs_err why = {0};
    const size_t n = cs_authorized_chain(authorized, &chain);
    const enum cs_rc rc = cs_chain_check_again(&k->chains, chain, n, cs_now_ms(), &why);
    if (rc == CS_OK || !CS_GUARD("keyd-certificate") ||
        (cs_authorized_hash(authorized) != NULL && !cs_chain_out_of_time(&why)))
        return CS_OK;
    *err = why;
    return rc;
}

/* Those that are signed together with the first one. */
static enum cs_rc choose(struct keyd_use *use, size_t first, struct cs_err *err)
{
    const struct cs_authorized_item *items = NULL;
    size_t together[CS_SIGNED_TOGETHER];
    cs_authorized_items(use->authorized, &items);
    use->n = cs_authorized_together(use->authorized, items[first].level, first, together);
    use->of = cs_calloc(use->n, sizeof(*use->of));
    if (use->of == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < use->n; i++)
        use->of[i].item = &items[together[i]];
    return CS_OK;
}

static enum cs_rc look(struct keyd *k, const struct keyd_files *files, struct keyd_use *use,
                       struct cs_err *err)
{
    const struct cs_authorized_item *items = NULL;
    const struct keyd_digest *digests = NULL;
    cs_authorized_items(use->authorized, &items);
    CS_TRY(keyd_check_artifact(k, use->authorized, use->of[0].item->level, files, &digests, err));
    for (size_t i = 0; i < use->n; i++)
        use->of[i].over = digests[use->of[i].item - items];
    return CS_OK;
}

static enum cs_rc fill(struct keyd *k, const char *item_id, const struct keyd_files *files,
                       struct keyd_use *use, struct cs_err *err)
{
    const struct cs_authorized *authorized = use->authorized;
    const size_t first = find_item(authorized, item_id);
    const struct Cs__Common__HashPayload *hash = cs_authorized_hash(authorized);
    if (first == SIZE_MAX)
        return cs_err_code(err, CS_DENIED, "keyd.item", "item '%.31s' is not in the manifest",
                           item_id);
    CS_TRY(choose(use, first, err));
    CS_TRY(certificate_signs(k, authorized, err));
    if (hash == NULL)
        CS_TRY(look(k, files, use, err));
    CS_TRY(find_owned_key(k, use, err));
    CS_TRY(is_the_key(k, use, err));
    if (hash != NULL)
        return raw_hash(hash, use->key, &use->of[0], err);
    for (size_t i = 0; i < use->n; i++)
        CS_TRY(directive(use, &use->of[i], err));
    return CS_OK;
}

enum cs_rc keyd_use_new(struct keyd *k, struct cs_authorized **authorized, const char *item_id,
                        const struct keyd_files *files, struct keyd_use **out, struct cs_err *err)
{
    CS_AUTO(cs_authorized) mine = CS_STEAL(*authorized);
    CS_AUTO(keyd_use) use = cs_calloc(1, sizeof(*use));
    if (use == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    use->authorized = CS_STEAL(mine);
    CS_TRY(fill(k, item_id, files, use, err));
    *out = CS_STEAL(use);
    return CS_OK;
}

enum cs_rc keyd_sign(struct keyd *k, const struct keyd_use *u, size_t i, struct cs_buf *out,
                     struct cs_err *err)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(MAX_SIGNATURE);
    /* The session may have been lost since, and another key found in this one's place. */
    CS_TRY(is_the_key(k, u, err));
    CS_TRY(k->keys->sign(k->keys->self, u->key, &u->of[i].input, &raw, err));
    if (u->of[i].der)
        return cs_ecdsa_to_der(cs_buf_view(&raw), out, err);
    return cs_buf_add(out, raw.ptr, raw.len, err);
}
