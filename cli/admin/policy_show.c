/* Formats the old and new field values of a signing policy.
 * SPDX-License-Identifier: Apache-2.0 */
#include "policy_show.h"

#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/json.h"
#include "codec/json_members.h"
#include "crypto/hash.h"
#include "webauthn/webauthn.h"

#include <string.h>

enum { MAX_SALT = 64, MAX_ADDRESS = 256 };

/* --- formatting values ------------------------------------------------------------------------ */

static const char *name_of(const struct policy_context *c, const char *id)
{
    const char *name = cs_json_string(c->names, id);
    return name != NULL ? name : id;
}

/* Returns whether SHA-256(salt + lowercase address) equals the hash in the revision. */
static bool address_matches(const char *email, const json_t *approver)
{
    uint8_t salt[MAX_SALT];
    char lower[MAX_ADDRESS];
    char hex[2 * CS_SHA256_SIZE + 1];
    uint8_t hash[CS_SHA256_SIZE];
    const char *salt_hex = cs_json_string(approver, "address_salt");
    const char *want = cs_json_string(approver, "address_hash");
    const size_t n = strlen(email);
    const size_t n_salt = salt_hex == NULL ? 0 : strlen(salt_hex) / 2;
    if (n_salt == 0 || n_salt > sizeof(salt) || want == NULL || n >= sizeof(lower) ||
        cs_hex_decode(salt_hex, salt, n_salt, NULL) != CS_OK)
        return false;
    for (size_t i = 0; i < n; i++)
        lower[i] = email[i] >= 'A' && email[i] <= 'Z' ? (char)(email[i] - 'A' + 'a') : email[i];
    const struct cs_bytes parts[] = {cs_bytes(salt, n_salt), cs_bytes(lower, n)};
    cs_sha256_parts(parts, 2, hash);
    cs_hex_encode(hash, sizeof(hash), hex);
    return strcmp(hex, want) == 0;
}

static enum cs_rc add_approver(const struct policy_context *c, const json_t *approver,
                               struct cs_buf *out, struct cs_err *err)
{
    const char *id = cs_json_string(approver, "user_id");
    const char *hash = cs_json_string(approver, "address_hash");
    const json_t *p = NULL;
    size_t i = 0;
    id = id == NULL ? "" : id;
    json_array_foreach(c->people, i, p)
    {
        const char *email = cs_json_string(p, "email");
        if (strcmp(cs_json_string(p, "userId"), id) == 0 &&
            (!CS_GUARD("policy-shown-address") || address_matches(email, approver)))
            return cs_buf_addf(out, err, "%s <%s>", name_of(c, id), email);
    }
    if (c->people == NULL)
        return cs_buf_add_str(out, name_of(c, id), err);
    return cs_buf_addf(out, err, "%s (e-mail hash %.16s)", name_of(c, id),
                       hash == NULL ? "none" : hash);
}

/* codec/json.h writes short values in hexadecimal and long ones in base64. A DER key in base64
 * begins with 'M', so it is never valid hexadecimal. */
static void fingerprint_of(const char *text, char out[CS_WEBAUTHN_FINGERPRINT])
{
    CS_AUTO_BUF der = CS_BUF_INIT(CS_WEBAUTHN_MAX_PUBLIC_KEY);
    uint8_t short_key[64];
    const size_t n = strlen(text);
    if (n <= 2 * sizeof(short_key) && cs_hex_decode(text, short_key, n / 2, NULL) == CS_OK)
        cs_webauthn_fingerprint(cs_bytes(short_key, n / 2), out);
    else if (cs_base64_decode(text, n, &der, NULL) == CS_OK)
        cs_webauthn_fingerprint(cs_buf_view(&der), out);
}

/* An administrator compares each fingerprint with the one in the approver's profile. */
static enum cs_rc add_passkeys(const json_t *approver, struct cs_buf *out, struct cs_err *err)
{
    const json_t *passkey = NULL;
    size_t i = 0;
    json_array_foreach(json_object_get(approver, "passkeys"), i, passkey)
    {
        char fingerprint[CS_WEBAUTHN_FINGERPRINT] = "invalid";
        const char *key = cs_json_string(passkey, "public_key");
        const char *origin = cs_json_string(passkey, "origin");
        const char *party = cs_json_string(passkey, "relying_party");
        if (key != NULL)
            fingerprint_of(key, fingerprint);
        CS_TRY(cs_buf_addf(out, err, " [passkey %s for %s at %s]", fingerprint,
                           party == NULL ? "" : party, origin == NULL ? "" : origin));
    }
    return CS_OK;
}

/* Shows every field that is set, because the signature on a policy covers all of its rules. */
static enum cs_rc add_trusted_build(const struct policy_context *c, const json_t *rule,
                                    struct cs_buf *out, struct cs_err *err)
{
    const ProtobufCMessageDescriptor *d = &cs__config__trusted_build__descriptor;
    for (unsigned i = 0; i < d->n_fields; i++) {
        const char *name = d->fields[i].name;
        const char *value = cs_json_string(rule, name);
        if (strcmp(name, "restricted_repository") == 0)
            name = "repository";
        if (strcmp(name, "user_id") == 0)
            CS_TRY(cs_buf_addf(out, err, "(user=%s", name_of(c, value == NULL ? "" : value)));
        else if (value != NULL && value[0] != '\0')
            CS_TRY(cs_buf_addf(out, err, " %s=%s", name, value));
    }
    return cs_buf_add_str(out, ")", err);
}

enum cs_rc policy_value(const struct policy_context *c, const json_t *v, struct cs_buf *out,
                        struct cs_err *err)
{
    const json_t *e = NULL;
    size_t i = 0;
    if (v == NULL)
        return cs_buf_add_str(out, "(none)", err);
    switch (json_typeof(v)) {
    case JSON_STRING:
        return cs_buf_addf(out, err, "%s", name_of(c, json_string_value(v)));
    case JSON_INTEGER:
        return cs_buf_addf(out, err, "%lld", (long long)json_integer_value(v));
    case JSON_TRUE:
        return cs_buf_addf(out, err, "yes");
    case JSON_FALSE:
        return cs_buf_addf(out, err, "no");
    case JSON_ARRAY:
        json_array_foreach(v, i, e)
        {
            if (i > 0)
                CS_TRY(cs_buf_addf(out, err, ", "));
            CS_TRY(policy_value(c, e, out, err));
        }
        return CS_OK;
    case JSON_OBJECT:
        if (json_object_get(v, "issuer") != NULL)
            return add_trusted_build(c, v, out, err);
        CS_TRY(add_approver(c, v, out, err));
        return add_passkeys(v, out, err);
    case JSON_REAL:
    case JSON_NULL:
    default:
        return cs_buf_addf(out, err, "?");
    }
}

/* Replaces control characters, so that a hostile file cannot move the cursor and hide text. */
static void print_plain(FILE *to, const char *s)
{
    for (; *s != '\0'; s++)
        fputc((unsigned char)*s < 0x20 || *s == 0x7f ? '?' : *s, to);
}

static enum cs_rc print_value(FILE *to, const struct policy_context *c, const json_t *v,
                              struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(1 << 20);
    CS_TRY(policy_value(c, v, &text, err));
    const char *s = cs_buf_cstr(&text);
    print_plain(to, s == NULL ? "(too long)" : s);
    return CS_OK;
}

/* --- fields ----------------------------------------------------------------------------------- */

/* These fields differ in every revision, so they are not marked as changes. */
static bool is_succession_field(const char *name)
{
    return strcmp(name, "previous_sha256") == 0 || strcmp(name, "not_after_ms") == 0;
}

/* Prints one field of the new policy and marks it if it changed. 'old' is NULL for a new policy. */
static enum cs_rc print_field(FILE *to, const struct policy_context *c, const char *name,
                              const json_t *old, const json_t *fresh, struct cs_err *err)
{
    const json_t *was = json_object_get(old, name);
    const json_t *now = json_object_get(fresh, name);
    const bool changed = old != NULL && !is_succession_field(name) && !json_equal(was, now);
    if (now == NULL && (was == NULL || is_succession_field(name)))
        return CS_OK;
    fprintf(to, "%c %-22s ", changed ? '*' : ' ', name);
    if (changed) {
        CS_TRY(print_value(to, c, was, err));
        fputs("  ->  ", to);
    }
    CS_TRY(print_value(to, c, now, err));
    if (c->certificate != NULL && strcmp(name, "certificate_id") == 0) {
        fputs(": ", to);
        print_plain(to, c->certificate);
    }
    fputc('\n', to);
    return CS_OK;
}

static enum cs_rc reject_unknown_fields(const ProtobufCMessage *m, struct cs_err *err)
{
    const ProtobufCMessage *base = m;
    if (CS_GUARD("policy-unknown-field") && base->n_unknown_fields > 0)
        return cs_err_code(err, CS_UNSUPPORTED, "policy.unknown_field",
                           "the revision has a field (number %u) that this version of countersign "
                           "does not support; use the version that created the change",
                           base->unknown_fields[0].tag);
    return CS_OK;
}

static enum cs_rc print_all(FILE *to, const struct policy_context *c, const json_t *old,
                            const json_t *fresh, struct cs_err *err)
{
    const ProtobufCMessageDescriptor *d = &cs__config__signing_policy__descriptor;
    for (unsigned i = 0; i < d->n_fields; i++)
        CS_TRY(print_field(to, c, d->fields[i].name, old, fresh, err));
    return CS_OK;
}

/* Replaces not_after_ms with a readable time. */
static void format_deadline(json_t *fields, const Cs__Config__SigningPolicy *p)
{
    char at[CS_TIME_TEXT];
    if (p->not_after_ms == 0)
        return;
    cs_time_format(p->not_after_ms, at);
    json_object_set_new(fields, "not_after_ms", json_string(at));
}

enum cs_rc policy_show(FILE *to, const Cs__Config__SigningPolicy *old,
                       const Cs__Config__SigningPolicy *fresh, const struct policy_context *c,
                       struct cs_err *err)
{
    CS_TRY(reject_unknown_fields(&fresh->base, err));
    for (size_t i = 0; i < fresh->n_approvers; i++) {
        CS_TRY(reject_unknown_fields(&fresh->approvers[i]->base, err));
        for (size_t k = 0; k < fresh->approvers[i]->n_passkeys; k++)
            CS_TRY(reject_unknown_fields(&fresh->approvers[i]->passkeys[k]->base, err));
    }
    for (size_t i = 0; i < fresh->n_trusted_builds; i++)
        CS_TRY(reject_unknown_fields(&fresh->trusted_builds[i]->base, err));
    json_t *was = old == NULL ? NULL : cs_message_json(&old->base);
    json_t *now = cs_message_json(&fresh->base);
    format_deadline(now, fresh);
    const enum cs_rc rc = print_all(to, c, was, now, err);
    json_decref(was);
    json_decref(now);
    return rc;
}
