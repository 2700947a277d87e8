/* Runs the private CA that issues an installation's TLS certificates. It has no part in code
 * signing.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "context.h"

/* A certificate with its chain, and its private key. Both are PEM text in the arena. */
struct certificate_pair {
    struct cs_bytes certificate;
    struct cs_bytes key;
};

/* What a certificate is issued for. */
struct certificate_request {
    const char *path;  /* the files are PATH.pem and PATH.key */
    const char *name;  /* the common name */
    const char *hosts; /* a server's HOST or HOST:PORT, separated by commas; NULL for a client */
    bool client;       /* the certificate may authenticate a client */
};

/* Loads the CA from DIRECTORY/ca.pem and ca.key, and creates it if it does not exist. */
enum cs_rc authority_open(struct setup *s, const char *directory, const char *environment,
                          struct certificate_pair *out, struct cs_err *err) CS_MUST_CHECK;
/* Returns the PEM certificates of 'pem' without any other text, such as a private key. */
enum cs_rc authority_certificates(struct setup *s, struct cs_bytes pem, struct cs_bytes *out,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Returns the requested certificate and key. It keeps an existing key. It also keeps an existing
 * certificate, unless that has other hosts or another issuer, or expires within 90 days. */
enum cs_rc authority_issue(struct setup *s, const struct certificate_pair *ca,
                           const struct certificate_request *request, struct certificate_pair *out,
                           struct cs_err *err) CS_MUST_CHECK;

/* Returns CS_INVALID unless the text holds a PEM certificate. */
enum cs_rc authority_check_certificates(struct cs_bytes pem, struct cs_err *err) CS_MUST_CHECK;
/* Returns CS_INVALID unless the key is unencrypted and belongs to the first certificate. With
 * 'is_ca', that certificate must also be a CA's. */
enum cs_rc authority_check_pair(const struct certificate_pair *pair, bool is_ca,
                                struct cs_err *err) CS_MUST_CHECK;
