/* Encrypts and decrypts PFX envelopes; see pfx_envelope.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "crypto/pfx_envelope.h"

#include "base/guard.h"
#include "crypto/hash.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <sodium.h>
#include <string.h>

enum {
    VERSION = 1,
    KEY = 32,
    TAG = 16,
    WRAPPED = KEY + TAG,
    EPHEMERAL_AT = 2,
    HEADER = EPHEMERAL_AT + CS_X25519_SIZE,
    LENGTH_BYTES = 2,
    CONTEXT_MAX = 1024
};
static const char domain[] = "countersign pfx import 1";
static const uint8_t nonce[12]; /* zeros, because each key encrypts only one message */

/* The secrets of one operation. */
struct secrets {
    uint8_t ephemeral[CS_X25519_SIZE];
    uint8_t shared[CS_X25519_SIZE];
    uint8_t wrapping[KEY];
    uint8_t content[KEY];
};

static void secrets_done(struct secrets *s)
{
    cs_wipe(s, sizeof(*s));
}

void cs_secret_buf_done(struct cs_buf *b)
{
    if (b->ptr != NULL)
        cs_wipe(b->ptr, b->cap);
    cs_buf_done(b);
}

/* Writes in.len bytes and the tag. */
static bool gcm_encrypt(const uint8_t key[KEY], struct cs_bytes context, struct cs_bytes in,
                        uint8_t *out)
{
    int n = 0;
    EVP_CIPHER_CTX *c = EVP_CIPHER_CTX_new();
    const bool ok = c != NULL && EVP_EncryptInit_ex(c, EVP_aes_256_gcm(), NULL, key, nonce) == 1 &&
                    EVP_EncryptUpdate(c, NULL, &n, context.ptr, (int)context.len) == 1 &&
                    EVP_EncryptUpdate(c, out, &n, in.ptr, (int)in.len) == 1 &&
                    EVP_EncryptFinal_ex(c, out + n, &n) == 1 &&
                    EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_GET_TAG, TAG, out + in.len) == 1;
    EVP_CIPHER_CTX_free(c);
    return ok;
}

/* 'in' ends with the tag. */
static bool gcm_decrypt(const uint8_t key[KEY], struct cs_bytes context, struct cs_bytes in,
                        uint8_t *out)
{
    int n = 0;
    uint8_t tag[TAG];
    memcpy(tag, in.ptr + in.len - TAG, TAG);
    EVP_CIPHER_CTX *c = EVP_CIPHER_CTX_new();
    const bool ok = c != NULL && EVP_DecryptInit_ex(c, EVP_aes_256_gcm(), NULL, key, nonce) == 1 &&
                    EVP_DecryptUpdate(c, NULL, &n, context.ptr, (int)context.len) == 1 &&
                    EVP_DecryptUpdate(c, out, &n, in.ptr, (int)(in.len - TAG)) == 1 &&
                    EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_SET_TAG, TAG, tag) == 1 &&
                    EVP_DecryptFinal_ex(c, out + n, &n) == 1;
    EVP_CIPHER_CTX_free(c);
    ERR_clear_error();
    return ok;
}

static void derive_wrapping_key(struct secrets *s, const uint8_t *ephemeral,
                                const uint8_t *recipient)
{
    const struct cs_bytes parts[] = {cs_bytes_str(domain), cs_bytes(s->shared, CS_X25519_SIZE),
                                     cs_bytes(ephemeral, CS_X25519_SIZE),
                                     cs_bytes(recipient, CS_X25519_SIZE)};
    cs_sha256_parts(parts, sizeof(parts) / sizeof(parts[0]), s->wrapping);
}

static enum cs_rc format_context(const struct cs_pfx_target *t, struct cs_buf *out,
                                 struct cs_err *err)
{
    if (!CS_GUARD("pfx-target"))
        return CS_OK;
    return cs_buf_addf(out, err, "%s\n%s\n%s", t->organization_id, t->pool, t->label);
}

enum cs_rc cs_pfx_add_recipient(struct cs_bytes ed25519, struct cs_buf *recipients,
                                struct cs_err *err)
{
    uint8_t x25519[CS_X25519_SIZE];
    if (ed25519.len != crypto_sign_PUBLICKEYBYTES ||
        crypto_sign_ed25519_pk_to_curve25519(x25519, ed25519.ptr) != 0)
        return cs_err_set(err, CS_INVALID, "a key daemon's public key is invalid");
    return cs_buf_add(recipients, x25519, sizeof(x25519), err);
}

static enum cs_rc join(const struct cs_pfx_contents *c, struct cs_buf *plain, struct cs_err *err)
{
    const uint8_t length[LENGTH_BYTES] = {(uint8_t)(c->password.len >> 8),
                                          (uint8_t)c->password.len};
    if (c->file.len == 0 || c->file.len > CS_PFX_MAX || c->password.len > CS_PFX_PASSWORD_MAX)
        return cs_err_code(err, CS_INVALID, "pfx.size",
                           "a PFX file must have 1 to %d bytes, and its password at most %d",
                           CS_PFX_MAX, CS_PFX_PASSWORD_MAX);
    /* Growing the buffer later would leave a copy of the password in freed memory. */
    CS_TRY(cs_buf_reserve(plain, sizeof(length) + c->password.len + c->file.len, err));
    CS_TRY(cs_buf_add(plain, length, sizeof(length), err));
    CS_TRY(cs_buf_add(plain, c->password.ptr, c->password.len, err));
    return cs_buf_add(plain, c->file.ptr, c->file.len, err);
}

enum cs_rc cs_pfx_seal(const struct cs_pfx_target *target, struct cs_bytes recipients,
                       const struct cs_pfx_contents *contents, struct cs_buf *out,
                       struct cs_err *err)
{
    CS_CLEANUP(secrets_done) struct secrets s = {0};
    CS_AUTO_SECRET_BUF plain = CS_BUF_INIT(CS_PFX_ENVELOPE_MAX);
    CS_AUTO_BUF context = CS_BUF_INIT(CONTEXT_MAX);
    const size_t n = recipients.len / CS_X25519_SIZE;
    if (n == 0 || n > CS_PFX_RECIPIENTS_MAX || recipients.len % CS_X25519_SIZE != 0)
        return cs_err_code(err, CS_INVALID, "pfx.no_recipient",
                           "the signer pool '%.100s' has no valid key daemon key to encrypt to",
                           target->pool);
    CS_TRY(format_context(target, &context, err));
    CS_TRY(join(contents, &plain, err));
    const size_t size = HEADER + n * WRAPPED + plain.len + TAG;
    CS_TRY(cs_buf_reserve(out, size, err));
    uint8_t *at = out->ptr + out->len;
    at[0] = VERSION;
    at[1] = (uint8_t)n;
    cs_random(s.ephemeral, sizeof(s.ephemeral));
    cs_random(s.content, sizeof(s.content));
    bool ok = crypto_scalarmult_base(at + EPHEMERAL_AT, s.ephemeral) == 0;
    for (size_t i = 0; ok && i < n; i++) {
        const uint8_t *recipient = recipients.ptr + i * CS_X25519_SIZE;
        ok = crypto_scalarmult(s.shared, s.ephemeral, recipient) == 0;
        derive_wrapping_key(&s, at + EPHEMERAL_AT, recipient);
        ok = ok && gcm_encrypt(s.wrapping, cs_buf_view(&context), cs_bytes(s.content, KEY),
                               at + HEADER + i * WRAPPED);
    }
    if (!ok || !gcm_encrypt(s.content, cs_buf_view(&context), cs_buf_view(&plain),
                            at + HEADER + n * WRAPPED))
        return cs_err_set(err, CS_INVALID, "cannot encrypt the PFX file: invalid public key");
    out->len += size;
    return CS_OK;
}

bool cs_pfx_is_envelope(struct cs_bytes envelope)
{
    return envelope.len > HEADER && envelope.len <= CS_PFX_ENVELOPE_MAX &&
           envelope.ptr[0] == VERSION && envelope.ptr[1] > 0 &&
           envelope.len > HEADER + (size_t)envelope.ptr[1] * WRAPPED + LENGTH_BYTES + TAG;
}

/* Sets s->content from the first wrapped key that 'key' can decrypt. */
static bool unwrap(const struct cs_signing_key *key, struct cs_bytes envelope,
                   struct cs_bytes context, struct secrets *s)
{
    uint8_t own[CS_X25519_SIZE];
    if (!cs_pfx_is_envelope(envelope) ||
        !cs_signing_key_agree(key, envelope.ptr + EPHEMERAL_AT, own, s->shared))
        return false;
    derive_wrapping_key(s, envelope.ptr + EPHEMERAL_AT, own);
    for (size_t i = 0; i < envelope.ptr[1]; i++) {
        if (gcm_decrypt(s->wrapping, context,
                        cs_bytes(envelope.ptr + HEADER + i * WRAPPED, WRAPPED), s->content))
            return true;
    }
    return false;
}

static enum cs_rc undecryptable(struct cs_err *err)
{
    return cs_err_code(err, CS_INVALID, "pfx.undecryptable",
                       "the signer cannot decrypt the upload. It is damaged, or was encrypted for "
                       "another organization, pool, label or key daemon; import the file again");
}

enum cs_rc cs_pfx_open(const struct cs_pfx_target *target, const struct cs_signing_key *key,
                       struct cs_bytes envelope, struct cs_buf *plain, struct cs_err *err)
{
    CS_CLEANUP(secrets_done) struct secrets s = {0};
    CS_AUTO_BUF context = CS_BUF_INIT(CONTEXT_MAX);
    CS_TRY(format_context(target, &context, err));
    if (!unwrap(key, envelope, cs_buf_view(&context), &s))
        return undecryptable(err);
    const size_t start = HEADER + (size_t)envelope.ptr[1] * WRAPPED;
    const struct cs_bytes body = cs_bytes(envelope.ptr + start, envelope.len - start);
    CS_TRY(cs_buf_reserve(plain, body.len, err));
    if (!gcm_decrypt(s.content, cs_buf_view(&context), body, plain->ptr + plain->len))
        return undecryptable(err);
    plain->len += body.len - TAG;
    return CS_OK;
}

enum cs_rc cs_pfx_split(struct cs_bytes plain, struct cs_pfx_contents *out, struct cs_err *err)
{
    const size_t n = plain.len < LENGTH_BYTES ? 0 : (size_t)plain.ptr[0] << 8 | plain.ptr[1];
    if (plain.len <= LENGTH_BYTES + n || n > CS_PFX_PASSWORD_MAX ||
        memchr(plain.ptr + LENGTH_BYTES, 0, n) != NULL)
        return cs_err_code(err, CS_INVALID, "pfx.malformed",
                           "the upload does not contain a password and a PFX file");
    out->password = cs_bytes(plain.ptr + LENGTH_BYTES, n);
    out->file = cs_bytes(plain.ptr + LENGTH_BYTES + n, plain.len - LENGTH_BYTES - n);
    return CS_OK;
}
