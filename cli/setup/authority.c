/* Creates the private CA and issues certificates with OpenSSL; see authority.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "authority.h"

#include "base/network.h"
#include "crypto/hash.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <time.h>

enum { DAY_S = 86400, CA_DAYS = 3650, LEAF_DAYS = 825, RENEW_DAYS = 90, CLOCK_SKEW_S = 3600 };

static void certificate_done(X509 **certificate)
{
    X509_free(*certificate);
}

static void key_done(EVP_PKEY **key)
{
    EVP_PKEY_free(*key);
}

static void bio_done(BIO **bio)
{
    BIO_free(*bio);
}

#define AUTO_CERTIFICATE CS_CLEANUP(certificate_done) X509 *
#define AUTO_KEY CS_CLEANUP(key_done) EVP_PKEY *
#define AUTO_BIO CS_CLEANUP(bio_done) BIO *

/* --- PEM -------------------------------------------------------------------------------------- */

static X509 *parse_certificate(struct cs_bytes pem)
{
    AUTO_BIO in = BIO_new_mem_buf(pem.ptr, (int)pem.len);
    return in == NULL ? NULL : PEM_read_bio_X509(in, NULL, NULL, NULL);
}

static EVP_PKEY *parse_key(struct cs_bytes pem)
{
    char no_passphrase[] = ""; /* OpenSSL would otherwise prompt for one */
    AUTO_BIO in = BIO_new_mem_buf(pem.ptr, (int)pem.len);
    return in == NULL ? NULL : PEM_read_bio_PrivateKey(in, NULL, NULL, no_passphrase);
}

static struct cs_bytes text_of(struct setup *s, BIO *bio)
{
    char *text = NULL;
    const long n = BIO_get_mem_data(bio, &text);
    return cs_bytes_str(setup_text(s, "%.*s", (int)n, text));
}

enum cs_rc authority_check_certificates(struct cs_bytes pem, struct cs_err *err)
{
    AUTO_CERTIFICATE certificate = parse_certificate(pem);
    if (certificate == NULL)
        return cs_err_set(err, CS_INVALID,
                          "no PEM certificate was found; convert a DER file with 'openssl x509 "
                          "-inform der'");
    return CS_OK;
}

enum cs_rc authority_check_pair(const struct certificate_pair *pair, bool is_ca, struct cs_err *err)
{
    CS_TRY(authority_check_certificates(pair->certificate, err));
    AUTO_CERTIFICATE certificate = parse_certificate(pair->certificate);
    AUTO_KEY key = parse_key(pair->key);
    if (key == NULL)
        return cs_err_set(err, CS_INVALID,
                          "no unencrypted PEM private key was found; decrypt or convert the key "
                          "with 'openssl pkey'");
    if (certificate == NULL || X509_check_private_key(certificate, key) != 1)
        return cs_err_set(err, CS_INVALID,
                          "the key does not belong to the first certificate; check that the files "
                          "are a pair, and that the chain follows the certificate");
    if (is_ca && X509_check_ca(certificate) == 0)
        return cs_err_set(err, CS_INVALID,
                          "the certificate may not issue certificates; use a CA's certificate");
    return CS_OK;
}

static enum cs_rc load_or_create_key(struct setup *s, const char *path, struct cs_bytes *out,
                                     struct cs_err *err)
{
    if (setup_exists(path))
        return setup_read(s, path, out, err);
    AUTO_KEY key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    AUTO_BIO pem = BIO_new(BIO_s_mem());
    if (key == NULL || pem == NULL ||
        PEM_write_bio_PrivateKey(pem, key, NULL, NULL, 0, NULL, NULL) != 1)
        return cs_err_set(err, CS_FATAL, "OpenSSL cannot generate the key %s", path);
    *out = text_of(s, pem);
    CS_TRY(setup_mkdir(s, setup_parent(s, path), SETUP_MODE(0700), err));
    return setup_write(s, path, *out, SETUP_MODE(0600), err);
}

/* --- certificates ----------------------------------------------------------------------------- */

static bool add_extension(X509 *certificate, X509 *issuer, int nid, const char *value)
{
    X509V3_CTX ctx;
    X509V3_set_ctx(&ctx, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &ctx, nid, value);
    const bool added = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return added;
}

/* Fills the fields that all certificates have. A root is its own issuer. */
static bool fill(X509 *certificate, X509 *issuer, EVP_PKEY *key, const char *name, int days)
{
    uint64_t serial = 0;
    cs_random(&serial, sizeof(serial));
    return X509_set_version(certificate, X509_VERSION_3) == 1 &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial | 1) == 1 &&
           X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_commonName,
                                      MBSTRING_UTF8, (const unsigned char *)name, -1, -1, 0) == 1 &&
           X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
           X509_gmtime_adj(X509_getm_notBefore(certificate), -CLOCK_SKEW_S) != NULL &&
           X509_time_adj_ex(X509_getm_notAfter(certificate), days, -CLOCK_SKEW_S, NULL) != NULL &&
           X509_set_pubkey(certificate, key) == 1 &&
           add_extension(certificate, issuer, NID_subject_key_identifier, "hash");
}

static bool sign(struct setup *s, X509 *certificate, EVP_PKEY *issuer_key, struct cs_bytes *pem)
{
    const int type = EVP_PKEY_get_base_id(issuer_key);
    const bool eddsa = type == EVP_PKEY_ED25519 || type == EVP_PKEY_ED448;
    AUTO_BIO out = BIO_new(BIO_s_mem());
    if (out == NULL || X509_sign(certificate, issuer_key, eddsa ? NULL : EVP_sha256()) <= 0 ||
        PEM_write_bio_X509(out, certificate) != 1)
        return false;
    *pem = text_of(s, out);
    return true;
}

static enum cs_rc create_root(struct setup *s, const char *environment, struct certificate_pair *ca,
                              struct cs_err *err)
{
    AUTO_KEY key = parse_key(ca->key);
    AUTO_CERTIFICATE root = X509_new();
    if (key == NULL || root == NULL ||
        !fill(root, root, key, setup_text(s, "Countersign TLS CA (%.40s)", environment), CA_DAYS) ||
        !add_extension(root, root, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") ||
        !add_extension(root, root, NID_key_usage, "critical,keyCertSign,cRLSign") ||
        !sign(s, root, key, &ca->certificate))
        return cs_err_set(err, CS_INVALID, "cannot create the private CA; check tls/ca.key");
    return CS_OK;
}

enum cs_rc authority_open(struct setup *s, const char *directory, const char *environment,
                          struct certificate_pair *out, struct cs_err *err)
{
    const char *path = setup_text(s, "%s/ca.pem", directory);
    const char *key_path = setup_text(s, "%s/ca.key", directory);
    if (!setup_exists(path)) {
        CS_TRY(load_or_create_key(s, key_path, &out->key, err));
        CS_TRY(create_root(s, environment, out, err));
        return setup_write(s, path, out->certificate, SETUP_MODE(0644), err);
    }
    CS_TRY(setup_read(s, path, &out->certificate, err));
    CS_TRY(setup_read(s, key_path, &out->key, err));
    if (authority_check_pair(out, true, err) != CS_OK)
        return cs_err_wrap(err, "%s and %s", path, key_path);
    return CS_OK;
}

/* Turns "a:9093,[::1]:9093" into "DNS:a,IP:::1". */
static const char *alternative_names(struct setup *s, const char *hosts)
{
    const char *names = "";
    for (const char *p = hosts; *p != '\0'; p += strspn(p, ",")) {
        struct cs_ip address;
        const char *host = setup_text(s, "%.*s", (int)strcspn(p, ","), p);
        p += strcspn(p, ",");
        if (host[0] == '[')
            host = setup_text(s, "%.*s", (int)strcspn(host + 1, "]"), host + 1);
        else if (!cs_ip_read(host, &address))
            host = setup_text(s, "%.*s", (int)strcspn(host, ":"), host);
        names = setup_text(s, "%s%s%s:%s", names, *names == '\0' ? "" : ",",
                           cs_ip_read(host, &address) ? "IP" : "DNS", host);
    }
    return names;
}

static bool fill_leaf(struct setup *s, X509 *leaf, X509 *issuer, EVP_PKEY *key,
                      const struct certificate_request *request)
{
    const char *server_usage = request->client ? "serverAuth,clientAuth" : "serverAuth";
    const bool server = request->hosts != NULL;
    return fill(leaf, issuer, key, request->name, LEAF_DAYS) &&
           add_extension(leaf, issuer, NID_authority_key_identifier, "keyid,issuer") &&
           add_extension(leaf, issuer, NID_basic_constraints, "critical,CA:FALSE") &&
           add_extension(leaf, issuer, NID_key_usage, "critical,digitalSignature") &&
           add_extension(leaf, issuer, NID_ext_key_usage, server ? server_usage : "clientAuth") &&
           (!server || add_extension(leaf, issuer, NID_subject_alt_name,
                                     alternative_names(s, request->hosts)));
}

static bool has_same_hosts(const X509 *a, const X509 *b)
{
    X509_EXTENSION *first = X509_get_ext(a, X509_get_ext_by_NID(a, NID_subject_alt_name, -1));
    X509_EXTENSION *second = X509_get_ext(b, X509_get_ext_by_NID(b, NID_subject_alt_name, -1));
    if (first == NULL || second == NULL)
        return first == second;
    return ASN1_OCTET_STRING_cmp(X509_EXTENSION_get_data(first), X509_EXTENSION_get_data(second)) ==
           0;
}

/* Returns whether the existing certificate can stay in place of 'wanted'. */
static bool is_current(struct cs_bytes pem, const X509 *wanted, const X509 *issuer)
{
    time_t renewal = time(NULL) + (time_t)RENEW_DAYS * DAY_S;
    AUTO_CERTIFICATE found = parse_certificate(pem);
    return found != NULL && X509_verify(found, X509_get0_pubkey(issuer)) == 1 &&
           EVP_PKEY_eq(X509_get0_pubkey(found), X509_get0_pubkey(wanted)) == 1 &&
           X509_cmp_time(X509_get0_notAfter(found), &renewal) > 0 && has_same_hosts(found, wanted);
}

enum cs_rc authority_certificates(struct setup *s, struct cs_bytes pem, struct cs_bytes *out,
                                  struct cs_err *err)
{
    AUTO_BIO in = BIO_new_mem_buf(pem.ptr, (int)pem.len);
    AUTO_BIO copy = BIO_new(BIO_s_mem());
    bool ok = in != NULL && copy != NULL;
    while (ok) {
        AUTO_CERTIFICATE next = PEM_read_bio_X509(in, NULL, NULL, NULL);
        if (next == NULL)
            break;
        ok = PEM_write_bio_X509(copy, next) == 1;
    }
    if (!ok)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *out = text_of(s, copy);
    return CS_OK;
}

enum cs_rc authority_issue(struct setup *s, const struct certificate_pair *ca,
                           const struct certificate_request *request, struct certificate_pair *out,
                           struct cs_err *err)
{
    const char *path = setup_text(s, "%s.pem", request->path);
    CS_TRY(load_or_create_key(s, setup_text(s, "%s.key", request->path), &out->key, err));
    AUTO_KEY key = parse_key(out->key);
    AUTO_KEY issuer_key = parse_key(ca->key);
    AUTO_CERTIFICATE issuer = parse_certificate(ca->certificate);
    AUTO_CERTIFICATE leaf = X509_new();
    if (key == NULL || issuer_key == NULL || issuer == NULL || leaf == NULL ||
        !fill_leaf(s, leaf, issuer, key, request))
        return cs_err_set(err, CS_INVALID,
                          "cannot issue %s; check the host names in site.yaml, and that %s.key is "
                          "a PEM private key",
                          path, request->path);
    if (setup_exists(path)) {
        CS_TRY(setup_read(s, path, &out->certificate, err));
        if (is_current(out->certificate, leaf, issuer))
            return CS_OK;
    }
    if (!sign(s, leaf, issuer_key, &out->certificate))
        return cs_err_set(err, CS_INVALID, "cannot sign %s with the CA's key", path);
    out->certificate = cs_bytes_str(setup_text(s, "%s%s", (const char *)out->certificate.ptr,
                                               (const char *)ca->certificate.ptr));
    return setup_write(s, path, out->certificate, SETUP_MODE(0644), err);
}
