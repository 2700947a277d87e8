/* Ed25519 keys and signatures by libsodium; see sign.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "crypto/sign.h"

#include "base/file.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/private_file.h"
#include "base/str.h"
#include "crypto/hash.h"
#include "crypto/key_agreement.h"
#include "crypto/sealed.h"

#include <sodium.h>
#include <stdatomic.h>
#include <string.h>

static const char plain_head[] = "countersign-private-key:v1:";
static const char sealed_head[] = "countersign-private-key-encrypted:v1:";

struct cs_signing_key {
    atomic_uint holders;
    cs_sign_elsewhere *sign; /* NULL: the secret is here */
    void *self;
    uint8_t seed[32];
    uint8_t secret[crypto_sign_SECRETKEYBYTES];
    uint8_t public_key[CS_ED25519_PUBLIC];
    char id[CS_KEY_ID];
};

static struct cs_signing_key *blank(void)
{
    if (sodium_init() < 0)
        return NULL;
    struct cs_signing_key *k = sodium_malloc(sizeof(*k));
    if (k == NULL)
        return NULL;
    memset(k, 0, sizeof(*k));
    atomic_init(&k->holders, 1);
    return k;
}

struct cs_signing_key *cs_signing_key_elsewhere(const uint8_t public_key[CS_ED25519_PUBLIC],
                                                cs_sign_elsewhere *sign, void *self)
{
    struct cs_signing_key *k = blank();
    if (k == NULL)
        return NULL;
    k->sign = sign;
    k->self = self;
    memcpy(k->public_key, public_key, sizeof(k->public_key));
    cs_key_id(k->public_key, k->id);
    return k;
}

struct cs_signing_key *cs_signing_key_from_seed(const uint8_t seed[32])
{
    struct cs_signing_key *k = blank();
    if (k == NULL)
        return NULL;
    memcpy(k->seed, seed, sizeof(k->seed));
    crypto_sign_seed_keypair(k->public_key, k->secret, seed);
    cs_key_id(k->public_key, k->id);
    return k;
}

struct cs_signing_key *cs_signing_key_generate(void)
{
    uint8_t seed[32];
    cs_random(seed, sizeof(seed));
    struct cs_signing_key *k = cs_signing_key_from_seed(seed);
    cs_wipe(seed, sizeof(seed));
    return k;
}

struct cs_signing_key *cs_signing_key_ref(struct cs_signing_key *k)
{
    atomic_fetch_add(&k->holders, 1);
    return k;
}

void cs_signing_key_free(struct cs_signing_key *k)
{
    if (k != NULL && atomic_fetch_sub(&k->holders, 1) == 1)
        sodium_free(k); /* wipes */
}

void cs_signing_key_freep(struct cs_signing_key **k)
{
    cs_signing_key_free(*k);
    *k = NULL;
}

const uint8_t *cs_signing_key_public(const struct cs_signing_key *k)
{
    return k->public_key;
}

const char *cs_signing_key_id(const struct cs_signing_key *k)
{
    return k->id;
}

void cs_key_id(const uint8_t public_key[CS_ED25519_PUBLIC], char out[CS_KEY_ID])
{
    uint8_t digest[CS_SHA256_SIZE];
    cs_sha256(public_key, CS_ED25519_PUBLIC, digest);
    cs_hex_encode(digest, 8, out);
}

void cs_sign(const struct cs_signing_key *k, const void *p, size_t n,
             uint8_t out[CS_ED25519_SIGNATURE])
{
    if (k->sign == NULL)
        crypto_sign_detached(out, NULL, p, n, k->secret);
    else if (k->sign(k->self, cs_bytes(p, n), out) != CS_OK)
        memset(out, 0, CS_ED25519_SIGNATURE);
}

enum cs_rc cs_unseal_own(const struct cs_signing_key *k, struct cs_bytes sealed, struct cs_buf *out,
                         struct cs_err *err)
{
    uint8_t public_key[crypto_box_PUBLICKEYBYTES];
    uint8_t secret[crypto_box_SECRETKEYBYTES];
    if (k->sign != NULL || sealed.len < crypto_box_SEALBYTES)
        return cs_err_code(err, CS_DENIED, "sealed.other_key",
                           "the data cannot be decrypted with this key");
    const size_t n = sealed.len - crypto_box_SEALBYTES;
    CS_TRY(cs_buf_reserve(out, n + 1, err));
    const bool opened =
        crypto_sign_ed25519_pk_to_curve25519(public_key, k->public_key) == 0 &&
        crypto_sign_ed25519_sk_to_curve25519(secret, k->secret) == 0 &&
        crypto_box_seal_open(out->ptr + out->len, sealed.ptr, sealed.len, public_key, secret) == 0;
    cs_wipe(secret, sizeof(secret));
    if (!opened)
        return cs_err_code(err, CS_DENIED, "sealed.other_key",
                           "the data cannot be decrypted with this key");
    out->len += n;
    return CS_OK;
}

bool cs_signing_key_agree(const struct cs_signing_key *k, const uint8_t peer[CS_X25519_SIZE],
                          uint8_t own[CS_X25519_SIZE], uint8_t shared[CS_X25519_SIZE])
{
    uint8_t secret[CS_X25519_SIZE];
    const bool ok = k->sign == NULL &&
                    crypto_sign_ed25519_pk_to_curve25519(own, k->public_key) == 0 &&
                    crypto_sign_ed25519_sk_to_curve25519(secret, k->secret) == 0 &&
                    crypto_scalarmult(shared, secret, peer) == 0;
    cs_wipe(secret, sizeof(secret));
    return ok;
}

bool cs_sign_verify(const uint8_t public_key[CS_ED25519_PUBLIC], const void *p, size_t n,
                    const uint8_t sig[CS_ED25519_SIGNATURE])
{
    return crypto_sign_verify_detached(sig, p, n, public_key) == 0;
}

struct sealed {
    uint8_t salt[crypto_pwhash_SALTBYTES];
    uint8_t nonce[crypto_secretbox_NONCEBYTES];
    uint8_t box[crypto_secretbox_MACBYTES + 32];
};

static enum cs_rc passphrase_key(const char *passphrase, const uint8_t *salt, uint8_t out[32],
                                 struct cs_err *err)
{
    if (crypto_pwhash(out, 32, passphrase, strlen(passphrase), salt,
                      crypto_pwhash_OPSLIMIT_MODERATE, crypto_pwhash_MEMLIMIT_INTERACTIVE,
                      crypto_pwhash_ALG_ARGON2ID13) != 0)
        return cs_err_set(err, CS_NOMEM, "out of memory while deriving a key from the passphrase");
    return CS_OK;
}

static enum cs_rc seal(const struct cs_signing_key *k, const char *passphrase, struct sealed *out,
                       struct cs_err *err)
{
    uint8_t key[32];
    cs_random(out->salt, sizeof(out->salt));
    cs_random(out->nonce, sizeof(out->nonce));
    CS_TRY(passphrase_key(passphrase, out->salt, key, err));
    crypto_secretbox_easy(out->box, k->seed, sizeof(k->seed), out->nonce, key);
    cs_wipe(key, sizeof(key));
    return CS_OK;
}

enum cs_rc cs_signing_key_save(const struct cs_signing_key *k, const char *path,
                               const char *passphrase, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(1024);
    struct sealed box;
    CS_AUTO_STR body = NULL;
    if (k->sign != NULL)
        return cs_err_set(err, CS_INVALID, "%s: a key in an HSM cannot be saved to a file", path);
    if (passphrase != NULL) {
        CS_TRY(seal(k, passphrase, &box, err));
        body = cs_base64url_encode(&box, sizeof(box));
    } else {
        body = cs_base64url_encode(k->seed, sizeof(k->seed));
    }
    if (body == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_buf_add_str(&text, passphrase != NULL ? sealed_head : plain_head, err));
    CS_TRY(cs_buf_add_str(&text, body, err));
    CS_TRY(cs_buf_add_str(&text, "\n", err));
    const enum cs_rc rc = cs_file_write_atomic(path, text.ptr, text.len, 0600, err);
    cs_wipe(text.ptr, text.len);
    cs_wipe(body, strlen(body));
    return rc;
}

static enum cs_rc open_sealed(const struct cs_buf *raw, const char *passphrase, uint8_t seed[32],
                              struct cs_err *err)
{
    struct sealed box;
    uint8_t key[32];
    if (raw->len != sizeof(box))
        return cs_err_set(err, CS_INVALID, "the encrypted key has the wrong length");
    if (passphrase == NULL)
        return cs_err_set(err, CS_DENIED, "the key is encrypted: a passphrase is required");
    memcpy(&box, raw->ptr, sizeof(box));
    CS_TRY(passphrase_key(passphrase, box.salt, key, err));
    const int bad = crypto_secretbox_open_easy(seed, box.box, sizeof(box.box), box.nonce, key);
    cs_wipe(key, sizeof(key));
    return bad == 0 ? CS_OK : cs_err_set(err, CS_DENIED, "wrong passphrase");
}

static enum cs_rc parse_key(const char *text, const char *passphrase, uint8_t seed[32],
                            struct cs_err *err)
{
    CS_AUTO_BUF raw = CS_BUF_INIT(256);
    const bool sealed = cs_str_starts(text, sealed_head);
    if (!sealed && !cs_str_starts(text, plain_head))
        return cs_err_set(err, CS_INVALID, "not a Countersign private key");
    const char *body = strrchr(text, ':') + 1;
    CS_TRY(cs_base64url_decode(body, strcspn(body, "\r\n"), &raw, err));
    if (sealed)
        return open_sealed(&raw, passphrase, seed, err);
    if (raw.len != 32)
        return cs_err_set(err, CS_INVALID, "the key has the wrong length");
    memcpy(seed, raw.ptr, 32);
    cs_wipe(raw.ptr, raw.len);
    return CS_OK;
}

enum cs_rc cs_signing_key_load(const char *path, const char *passphrase,
                               struct cs_signing_key **out, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(4096);
    uint8_t seed[32];
    if (sodium_init() < 0)
        return cs_err_set(err, CS_FATAL, "cannot initialize libsodium");
    CS_TRY(cs_private_file_check(path, err));
    CS_TRY(cs_file_read(path, &text, err));
    const char *s = cs_buf_cstr(&text);
    const enum cs_rc rc = s == NULL ? cs_err_set(err, CS_LIMIT, "too long to be a key file")
                                    : parse_key(s, passphrase, seed, err);
    cs_wipe(text.ptr, text.cap);
    if (rc != CS_OK)
        return cs_err_wrap(err, "%s", path);
    struct cs_signing_key *k = cs_signing_key_from_seed(seed);
    cs_wipe(seed, sizeof(seed));
    if (k == NULL)
        return cs_err_set(err, CS_NOMEM, "out of locked memory for a key");
    *out = k;
    return CS_OK;
}

enum cs_rc cs_signing_key_sealed(const char *path, bool *out, struct cs_err *err)
{
    CS_AUTO_BUF text = CS_BUF_INIT(4096);
    CS_TRY(cs_private_file_check(path, err));
    CS_TRY(cs_file_read(path, &text, err));
    const char *s = cs_buf_cstr(&text);
    *out = s != NULL && cs_str_starts(s, sealed_head);
    cs_wipe(text.ptr, text.cap);
    return CS_OK;
}
