/* Inside lib/adapter/openid only. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/openid/openid.h"

#include <jansson.h>
#include <stdint.h>

/* One question. 'form' NULL: GET; 'user' with its secret, or 'bearer', or neither. *out is the JSON
 * object of the answer, whatever its status; the caller decrefs. CS_RETRY ("provider.away"). */
struct fetch {
    const struct cs_tls *tls;
    const char *url;
    const char *form;
    const char *user;
    const char *secret;
    const char *bearer;
};
enum cs_rc fetch_json(const struct fetch *f, long *status, json_t **out,
                      struct cs_err *err) CS_MUST_CHECK;
/* By TLS, or on this machine. */
bool fetch_allowed(const char *url);

/* What an ID token has to say. */
struct token_rules {
    const char *issuer;
    const char *client_id;
    const char *nonce;
    int64_t now_s;
};
/* Its claims; the caller decrefs. CS_NOT_FOUND: signed with a key that 'keys' (a JWK set) does not
 * have; CS_DENIED ("provider.token"): why it does not count. */
enum cs_rc id_token_read(const char *token, const json_t *keys, const struct token_rules *r,
                         json_t **claims, struct cs_err *err) CS_MUST_CHECK;
/* The same, whatever its claims say. */
enum cs_rc id_token_signed(const char *token, const json_t *keys, json_t **claims,
                           struct cs_err *err) CS_MUST_CHECK;
/* Its claims, which anybody may have written; NULL: it has none. The caller decrefs. */
json_t *id_token_unverified(const char *token);

/* job.c: whether signed claims are those of a job's token that counts here and now. */
enum cs_rc job_judge(json_t *claims, const struct token_rules *r, struct cs_arena *a,
                     struct cs_openid_claims *out, struct cs_err *err) CS_MUST_CHECK;
