/* Fuzzes the parser for TSA responses. After an initial 'R' the bytes are used as they are; any
 * other input describes changes to a valid response that is built at startup. An accepted response
 * must cover our data and contain our nonce. Run it with tests/fuzz/run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/tsa/internal.h"
#include "fuzz/fuzz.h"

#include <assert.h>
#include <openssl/cms.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509v3.h>

int LLVMFuzzerInitialize(int *argc, char ***argv);

static struct cs_tsa tsa;
static TS_REQ *request;
static uint8_t *good;
static int good_len;

static void extend(X509 *x, int nid, const char *value)
{
    X509V3_CTX ctx;
    X509V3_set_ctx(&ctx, x, x, NULL, NULL, 0);
    X509_EXTENSION *e = X509V3_EXT_conf_nid(NULL, &ctx, nid, value);
    assert(e != NULL && X509_add_ext(x, e, -1) == 1);
    X509_EXTENSION_free(e);
}

static X509 *certificate(EVP_PKEY *key)
{
    X509 *x = X509_new();
    X509_set_version(x, 2);
    ASN1_INTEGER_set(X509_get_serialNumber(x), 1);
    X509_gmtime_adj(X509_getm_notBefore(x), -3600);
    X509_gmtime_adj(X509_getm_notAfter(x), 86400L * 365);
    X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC,
                               (const unsigned char *)"tsa", -1, -1, 0);
    X509_set_issuer_name(x, X509_get_subject_name(x));
    X509_set_pubkey(x, key);
    extend(x, NID_ext_key_usage, "critical,timeStamping");
    extend(x, NID_basic_constraints, "critical,CA:TRUE");
    assert(X509_sign(x, key, EVP_sha256()) > 0);
    return x;
}

static ASN1_INTEGER *serial(TS_RESP_CTX *ctx, void *data)
{
    ASN1_INTEGER *n = ASN1_INTEGER_new();
    (void)ctx;
    (void)data;
    ASN1_INTEGER_set(n, 7);
    return n;
}

static void ask(void)
{
    uint8_t digest[32] = {42};
    TS_MSG_IMPRINT *imprint = TS_MSG_IMPRINT_new();
    X509_ALGOR *alg = X509_ALGOR_new();
    ASN1_INTEGER *nonce = ASN1_INTEGER_new();
    request = TS_REQ_new();
    ASN1_INTEGER_set(nonce, 0x12345678);
    X509_ALGOR_set0(alg, OBJ_nid2obj(NID_sha256), V_ASN1_NULL, NULL);
    TS_MSG_IMPRINT_set_algo(imprint, alg);
    TS_MSG_IMPRINT_set_msg(imprint, digest, sizeof(digest));
    TS_REQ_set_version(request, 1);
    TS_REQ_set_msg_imprint(request, imprint);
    TS_REQ_set_nonce(request, nonce);
    TS_REQ_set_cert_req(request, 1);
    TS_MSG_IMPRINT_free(imprint);
    X509_ALGOR_free(alg);
    ASN1_INTEGER_free(nonce);
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *x = certificate(key);
    ASN1_OBJECT *policy = OBJ_txt2obj("1.2.3", 1);
    TS_RESP_CTX *ctx = TS_RESP_CTX_new();
    uint8_t *der = NULL;
    (void)argc;
    (void)argv;
    ask();
    assert(TS_RESP_CTX_set_signer_cert(ctx, x) == 1 && TS_RESP_CTX_set_signer_key(ctx, key) == 1);
    assert(TS_RESP_CTX_set_def_policy(ctx, policy) == 1);
    assert(TS_RESP_CTX_add_md(ctx, EVP_sha256()) == 1);
    TS_RESP_CTX_set_signer_digest(ctx, EVP_sha256());
    TS_RESP_CTX_set_ess_cert_id_digest(ctx, EVP_sha256());
    TS_RESP_CTX_set_serial_cb(ctx, serial, NULL);
    const int n = i2d_TS_REQ(request, &der);
    BIO *in = BIO_new_mem_buf(der, n);
    TS_RESP *r = TS_RESP_create_response(ctx, in);
    good_len = i2d_TS_RESP(r, &good);
    assert(good_len > 100);
    tsa.store = X509_STORE_new();
    X509_STORE_add_cert(tsa.store, x);
    X509_STORE_set_purpose(tsa.store, X509_PURPOSE_TIMESTAMP_SIGN);
    TS_RESP_free(r);
    BIO_free(in);
    OPENSSL_free(der);
    TS_RESP_CTX_free(ctx);
    ASN1_OBJECT_free(policy);
    X509_free(x);
    EVP_PKEY_free(key);
    return 0;
}

/* The claim of a token that was believed, read by other means than ours. */
static void check(const struct cs_buf *token)
{
    const unsigned char *p = token->ptr;
    CMS_ContentInfo *cms = d2i_CMS_ContentInfo(NULL, &p, (long)token->len);
    assert(cms != NULL && CMS_get0_content(cms) != NULL && *CMS_get0_content(cms) != NULL);
    const ASN1_OCTET_STRING *content = *CMS_get0_content(cms);
    p = ASN1_STRING_get0_data(content);
    TS_TST_INFO *info = d2i_TS_TST_INFO(NULL, &p, ASN1_STRING_length(content));
    assert(info != NULL);
    const ASN1_OCTET_STRING *d = TS_MSG_IMPRINT_get_msg(TS_TST_INFO_get_msg_imprint(info));
    assert(ASN1_STRING_length(d) == 32 && ASN1_STRING_get0_data(d)[0] == 42);
    assert(ASN1_INTEGER_get(TS_TST_INFO_get_nonce(info)) == 0x12345678);
    TS_TST_INFO_free(info);
    CMS_ContentInfo_free(cms);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct cs_err err = {0};
    int64_t time_ms = 0;
    size_t n = 0;
    uint8_t *changed = NULL;
    CS_AUTO_BUF token = CS_BUF_INIT(1 << 16);
    if (good == NULL)
        LLVMFuzzerInitialize(NULL, NULL); /* replayed without libFuzzer */
    struct cs_bytes answer = cs_bytes(data + 1, size - 1);
    if (size == 0 || data[0] != 'R') {
        changed = fuzz_change(cs_bytes(good, (size_t)good_len), cs_bytes(data, size), &n);
        answer = cs_bytes(changed, n);
    }
    if (tsa_take(&tsa, request, answer, &token, &time_ms, &err) == CS_OK)
        check(&token);
    else
        assert(err.code[0] != '\0');
    free(changed);
    ERR_clear_error();
    return 0;
}
