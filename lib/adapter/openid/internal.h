/* Declares the HTTP and token helpers that only lib/adapter/openid uses.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/openid/openid.h"

#include <jansson.h>
#include <stdint.h>

/* One HTTP request. It is a POST of 'form', or a GET if 'form' is NULL. It authenticates with
 * 'user' and 'secret' (HTTP Basic), with 'bearer', or not at all. */
struct fetch {
    const struct cs_tls *tls;
    const char *url;
    const char *form;
    const char *user;
    const char *secret;
    const char *bearer;
};

/* Sends the request 'f'. Sets *status to the HTTP status and *out to the response's JSON object,
 * whatever the status is. The caller releases *out with json_decref. Returns CS_RETRY with
 * "tls.refused" if TLS fails, or with "provider.away" if no JSON object arrives. */
enum cs_rc fetch_json(const struct fetch *f, long *status, json_t **out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Returns true if 'url' uses https, or uses http to this machine. */
bool fetch_allowed(const char *url);

/* The values that a token's claims must match. */
struct token_rules {
    const char *issuer;
    const char *client_id;
    const char *nonce;
    int64_t now_s;
};
/* Verifies the signature of 'token' against the JWK set 'keys', and checks its claims against
 * 'r'. The caller releases *claims with json_decref. Returns CS_NOT_FOUND if 'keys' lacks the
 * signing key, or CS_DENIED ("provider.token") with the reason why the token is invalid. */
enum cs_rc id_token_read(const char *token, const json_t *keys, const struct token_rules *r,
                         json_t **claims, struct cs_err *err) CS_MUST_CHECK;
/* Works like id_token_read, but verifies only the signature and not the claims. */
enum cs_rc id_token_verify_signature(const char *token, const json_t *keys, json_t **claims,
                                     struct cs_err *err) CS_MUST_CHECK;
/* Returns the claims of 'token' without verifying anything, so they may be forged. Returns NULL
 * if the token is malformed. The caller releases the result with json_decref. */
json_t *id_token_unverified(const char *token);

/* Checks the issuer, audience and validity period of a CI job's token whose signature has been
 * verified, and copies its claims into the arena. Returns CS_DENIED ("identity.*") if a check
 * fails. */
enum cs_rc job_validate_claims(json_t *claims, const struct token_rules *r, struct cs_arena *a,
                               struct cs_openid_claims *out, struct cs_err *err) CS_MUST_CHECK;
