/* Writes and reads the numbers of a private key; see pfx_key.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pfx_key.h"

#include "base/guard.h"
#include "crypto/hash.h"
#include "crypto/pfx_envelope.h"
#include "sandbox/sandbox.h"

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/param_build.h>
#include <string.h>

enum { MAX_NUMBERS = 8, NUMBER_BYTES = 512, MIN_RSA_BITS = 2048, MAX_RSA_BITS = 4096 };

/* The frames are the name, the public point if the key has one, and the numbers. */
struct key_layout {
    const char *name; /* "RSA", or the name of a curve */
    bool has_point;
    const char *numbers[MAX_NUMBERS + 1];
};

static const struct key_layout layouts[] = {
    {"RSA",
     false,
     {OSSL_PKEY_PARAM_RSA_N, OSSL_PKEY_PARAM_RSA_E, OSSL_PKEY_PARAM_RSA_D,
      OSSL_PKEY_PARAM_RSA_FACTOR1, OSSL_PKEY_PARAM_RSA_FACTOR2, OSSL_PKEY_PARAM_RSA_EXPONENT1,
      OSSL_PKEY_PARAM_RSA_EXPONENT2, OSSL_PKEY_PARAM_RSA_COEFFICIENT1}},
    {"prime256v1", true, {OSSL_PKEY_PARAM_PRIV_KEY}},
    {"secp384r1", true, {OSSL_PKEY_PARAM_PRIV_KEY}}};

static const struct key_layout *layout_named(struct cs_bytes name)
{
    for (size_t i = 0; i < sizeof(layouts) / sizeof(layouts[0]); i++) {
        if (cs_bytes_eq(name, cs_bytes_str(layouts[i].name)))
            return &layouts[i];
    }
    return NULL;
}

/* Returns NULL for a key that cannot be imported. */
static const struct key_layout *layout_of(const EVP_PKEY *key)
{
    char curve[64] = "";
    const int bits = EVP_PKEY_get_bits(key);
    const bool weak = CS_GUARD("pfx-key-size") && bits < MIN_RSA_BITS;
    if (EVP_PKEY_is_a(key, "RSA") == 1)
        return !weak && bits <= MAX_RSA_BITS ? &layouts[0] : NULL;
    return EVP_PKEY_get_group_name(key, curve, sizeof(curve), NULL) == 1
               ? layout_named(cs_bytes_str(curve))
               : NULL;
}

static enum cs_rc invalid_key(struct cs_err *err)
{
    ERR_clear_error();
    return cs_err_code(err, CS_INVALID, "pfx.key_invalid",
                       "the private key in the PFX file is incomplete or damaged; export it again");
}

enum cs_rc pfx_key_write(int fd, const EVP_PKEY *key, struct cs_err *err)
{
    uint8_t bytes[NUMBER_BYTES];
    size_t n = 0;
    const struct key_layout *layout = layout_of(key);
    if (layout == NULL)
        return cs_err_code(err, CS_INVALID, "pfx.key_type",
                           "the PFX file's key (%s, %d bits) is not supported; use RSA with 2048 "
                           "to 4096 bits, or ECDSA with P-256 or P-384",
                           EVP_PKEY_get0_type_name(key), EVP_PKEY_get_bits(key));
    CS_TRY(cs_frame_send(fd, cs_bytes_str(layout->name), err));
    if (layout->has_point) {
        if (EVP_PKEY_get_octet_string_param(key, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, bytes,
                                            sizeof(bytes), &n) != 1)
            return invalid_key(err);
        CS_TRY(cs_frame_send(fd, cs_bytes(bytes, n), err));
    }
    for (const char *const *name = layout->numbers; *name != NULL; name++) {
        BIGNUM *number = NULL;
        const bool ok =
            EVP_PKEY_get_bn_param(key, *name, &number) == 1 && BN_num_bytes(number) <= NUMBER_BYTES;
        n = ok ? (size_t)BN_bn2bin(number, bytes) : 0;
        BN_clear_free(number);
        if (n == 0)
            return invalid_key(err);
        const enum cs_rc rc = cs_frame_send(fd, cs_bytes(bytes, n), err);
        cs_wipe(bytes, n);
        CS_TRY(rc);
    }
    return CS_OK;
}

/* What OpenSSL's parameter builder points to. */
struct key_parts {
    OSSL_PARAM_BLD *builder;
    struct cs_buf point;
    BIGNUM *numbers[MAX_NUMBERS];
};

static void key_parts_done(struct key_parts *p)
{
    OSSL_PARAM_BLD_free(p->builder);
    cs_buf_done(&p->point);
    for (size_t i = 0; i < MAX_NUMBERS; i++)
        BN_clear_free(p->numbers[i]);
}

static bool read_parts(int fd, const struct key_layout *layout, struct key_parts *p)
{
    struct cs_err why = {0};
    if (layout->has_point && (cs_frame_receive(fd, &p->point, &why) != CS_OK ||
                              OSSL_PARAM_BLD_push_utf8_string(
                                  p->builder, OSSL_PKEY_PARAM_GROUP_NAME, layout->name, 0) != 1 ||
                              OSSL_PARAM_BLD_push_octet_string(p->builder, OSSL_PKEY_PARAM_PUB_KEY,
                                                               p->point.ptr, p->point.len) != 1))
        return false;
    for (size_t i = 0; layout->numbers[i] != NULL; i++) {
        CS_AUTO_SECRET_BUF bytes = CS_BUF_INIT(NUMBER_BYTES + 1);
        p->numbers[i] = BN_secure_new(); /* makes OSSL_PARAM_free wipe its copy */
        if (p->numbers[i] == NULL || cs_frame_receive(fd, &bytes, &why) != CS_OK ||
            BN_bin2bn(bytes.ptr, (int)bytes.len, p->numbers[i]) == NULL ||
            OSSL_PARAM_BLD_push_BN(p->builder, layout->numbers[i], p->numbers[i]) != 1)
            return false;
    }
    return true;
}

static EVP_PKEY *build_key(const struct key_layout *layout, OSSL_PARAM_BLD *builder)
{
    EVP_PKEY *key = NULL;
    OSSL_PARAM *params = OSSL_PARAM_BLD_to_param(builder);
    EVP_PKEY_CTX *c = EVP_PKEY_CTX_new_from_name(NULL, layout->has_point ? "EC" : "RSA", NULL);
    const bool ok = params != NULL && c != NULL && EVP_PKEY_fromdata_init(c) == 1 &&
                    EVP_PKEY_fromdata(c, &key, EVP_PKEY_KEYPAIR, params) == 1;
    EVP_PKEY_CTX_free(c);
    OSSL_PARAM_free(params);
    return ok ? key : NULL;
}

/* Ownership goes by the public key, so a file must not claim one whose private key it lacks. */
static bool is_key_pair(EVP_PKEY *key)
{
    EVP_PKEY_CTX *c = EVP_PKEY_CTX_new_from_pkey(NULL, key, NULL);
    const bool ok = c != NULL && EVP_PKEY_check(c) == 1;
    EVP_PKEY_CTX_free(c);
    return ok;
}

enum cs_rc pfx_key_read(int fd, EVP_PKEY **out, struct cs_err *err)
{
    CS_AUTO_BUF name = CS_BUF_INIT(NUMBER_BYTES);
    CS_CLEANUP(key_parts_done)
    struct key_parts parts = {.builder = OSSL_PARAM_BLD_new(), .point = {.max = NUMBER_BYTES}};
    if (parts.builder == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const struct key_layout *layout =
        cs_frame_receive(fd, &name, err) == CS_OK ? layout_named(cs_buf_view(&name)) : NULL;
    EVP_PKEY *key =
        layout != NULL && read_parts(fd, layout, &parts) ? build_key(layout, parts.builder) : NULL;
    if (key == NULL || layout_of(key) != layout ||
        (CS_GUARD("pfx-key-pair") && !is_key_pair(key))) {
        EVP_PKEY_free(key);
        return invalid_key(err);
    }
    *out = key;
    return CS_OK;
}
