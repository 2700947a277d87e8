/* Computes the fingerprints of submissions; see fingerprint.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fingerprint.h"

#include "codec/field.h"

#include <string.h>

enum { MAX_PARTS = 32 + 4 * FINGERPRINT_PAIRS, FORMER_PARTS = 200 };

/* The inputs of one digest. Numbers are in host byte order, which all gateways must share. */
struct parts {
    struct cs_bytes list[MAX_PARTS];
    size_t n;
};

static void add(struct parts *p, struct cs_bytes b)
{
    p->list[p->n++] = b;
}

static void add_text(struct parts *p, const char *text)
{
    add(p, text == NULL ? cs_bytes("", 0) : cs_bytes_str(text));
}

static void add_number(struct parts *p, const uint64_t *number)
{
    add(p, cs_bytes(number, sizeof(*number)));
}

/* Pairs are sorted by name, because clients that keep them in a hash table send them in any
 * order. */
static void add_pairs(struct parts *p, const uint64_t *n, Cs__Common__KeyValue *const *pairs)
{
    const Cs__Common__KeyValue *sorted[FINGERPRINT_PAIRS];
    add_number(p, n);
    for (size_t i = 0; i < *n; i++) {
        size_t at = i;
        for (; at > 0 && strcmp(sorted[at - 1]->key, pairs[i]->key) > 0; at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = pairs[i];
    }
    for (size_t i = 0; i < *n; i++) {
        add_text(p, sorted[i]->key);
        add_text(p, sorted[i]->value);
    }
}

/* The signature scheme is part of the fingerprint: the same hash with another scheme is a new
 * submission. */
static const char *scheme_of(const Cs__Common__HashPayload *h)
{
    static const char *const names[] = {"", "RsaPkcs1", "RsaPss", "Ecdsa"};
    if (h == NULL)
        return "";
    return h->ecdsa_format == CS__COMMON__HASH_PAYLOAD__ECDSA_FORMAT__ASN1
               ? "EcdsaAsn1"
               : names[(unsigned)h->algorithm < 4 ? h->algorithm : 0];
}

static void digest(const struct fingerprint_parts *f, const char *label, bool revisions,
                   uint8_t out[CS_SHA256_SIZE])
{
    struct parts p = {.n = 0};
    const uint64_t timeout_s = f->cancellation_timeout_s;
    const uint64_t n_parameters =
        f->n_parameters < FINGERPRINT_PAIRS ? f->n_parameters : FINGERPRINT_PAIRS;
    const uint64_t n_origin = f->n_origin < FINGERPRINT_PAIRS ? f->n_origin : FINGERPRINT_PAIRS;
    add_text(&p, f->organization);
    add_text(&p, f->user_id);
    add_text(&p, f->project_id);
    add_text(&p, f->policy.id);
    add_text(&p, f->configuration.id);
    if (revisions) {
        add_number(&p, &f->policy.revision);
        add_number(&p, &f->configuration.revision);
        add_text(&p, f->certificate.id);
        add_number(&p, &f->certificate.revision);
    }
    add_text(&p, f->description);
    add_text(&p, f->file_name);
    add(&p, f->sha256);
    add_text(&p, scheme_of(f->hash));
    add_text(&p, f->hash == NULL ? NULL : f->hash->hash_oid);
    add(&p, f->hash == NULL ? cs_bytes("", 0) : cs_field_bytes(&f->hash->hash));
    add(&p, f->hash == NULL ? cs_bytes("", 0) : cs_field_bytes(&f->hash->document));
    add_text(&p, f->settings_name);
    add(&p, f->settings_sha256);
    add_number(&p, &timeout_s);
    add_pairs(&p, &n_parameters, f->parameters);
    add_pairs(&p, &n_origin, f->origin);
    if (f->original != NULL) /* added only if set, so that older digests stay valid */
        add_text(&p, f->original);
    if (f->verified_by != NULL)
        add_text(&p, f->verified_by);
    cs_hmac(cs_bytes_str("countersign"), label, p.list, p.n, out);
}

void fingerprint_make(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE])
{
    digest(f, "countersign/fingerprint/v2", true, out);
}

void fingerprint_body(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE])
{
    digest(f, "countersign/fingerprint-body/v2", false, out);
}

static void add_v1_pairs(struct parts *p, Cs__Common__KeyValue *const *pairs, size_t n)
{
    for (size_t i = 0; i < n && p->n + 2 <= FORMER_PARTS; i++) {
        add_text(p, pairs[i]->key);
        add_text(p, pairs[i]->value);
    }
    add_text(p, "");
}

void fingerprint_v1(const struct fingerprint_parts *f, uint8_t out[CS_SHA256_SIZE])
{
    struct parts p = {.n = 0};
    add_text(&p, f->organization);
    add_text(&p, f->user_id);
    add_text(&p, f->policy.id);
    add_text(&p, f->configuration.id);
    add(&p, f->hash != NULL ? cs_field_bytes(&f->hash->hash) : f->sha256);
    add_text(&p, scheme_of(f->hash));
    add_v1_pairs(&p, f->parameters, f->n_parameters);
    add_v1_pairs(&p, f->origin, f->n_origin);
    cs_hmac(cs_bytes_str("countersign"), "countersign/fingerprint/v1", p.list, p.n, out);
}
