/* One identity provider by OpenID Connect: discovery, authorization code with PKCE, keys that
 * rotate. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "base/tls.h"

struct cs_openid_options {
    const char *issuer; /* https://...; http only for this machine */
    const char *client_id;
    const char *client_secret; /* "": a client without one */
    const char *scopes;        /* "openid email profile" */
    struct cs_tls tls;
};

struct cs_openid;

/* Asks nothing yet. All text is copied. CS_INVALID: an issuer that cannot be one. */
enum cs_rc cs_openid_new(const struct cs_openid_options *o, struct cs_openid **out,
                         struct cs_err *err) CS_MUST_CHECK;
void cs_openid_free(struct cs_openid *p);

/* Somebody on the way there and back. */
struct cs_openid_journey {
    const char *redirect_uri;
    const char *state;
    const char *nonce;
    const char *verifier; /* RFC 7636 */
};

/* Where the browser goes. Any thread, as the next one. CS_RETRY ("provider.away"): it does not
 * answer, or not what it should. */
enum cs_rc cs_openid_address(struct cs_openid *p, const struct cs_openid_journey *j,
                             struct cs_arena *a, const char **out,
                             struct cs_err *err) CS_MUST_CHECK;

/* What the claims email_verified and xms_edov (Microsoft Entra ID) say about the address. */
enum cs_openid_email_status {
    CS_OPENID_EMAIL_UNSTATED, /* the provider sent neither claim */
    CS_OPENID_EMAIL_VERIFIED,
    CS_OPENID_EMAIL_UNVERIFIED
};

struct cs_openid_person {
    const char *issuer;
    const char *subject;
    const char *email; /* "" if the provider sent none; check email_status before using it */
    enum cs_openid_email_status email_status;
    const char *hosted_domain; /* Google's claim hd, or "" */
    const char *name;          /* "" */
};

/* Who came back with 'code'. CS_DENIED ("provider.refused"): it says no; ("provider.token"): what
 * it says of them does not count here. CS_RETRY as above. */
enum cs_rc cs_openid_redeem(struct cs_openid *p, const struct cs_openid_journey *j,
                            const char *code, struct cs_arena *a, struct cs_openid_person *out,
                            struct cs_err *err) CS_MUST_CHECK;

/* The identity tokens that a CI system gives to its jobs: client_id is their audience. */
struct cs_openid_claim {
    const char *name;
    const char *value; /* numbers as text; "" for lists and objects */
};
struct cs_openid_claims {
    const struct cs_openid_claim *all;
    size_t n;
};

/* What a token says of its issuer, not verified; "" when it is no token. */
const char *cs_openid_issuer_of(const char *token, struct cs_arena *a);
/* The claims of a token that counts, in the arena. Any thread. CS_DENIED ("identity.*") says what
 * to change; CS_RETRY as above. */
enum cs_rc cs_openid_job(struct cs_openid *p, const char *token, struct cs_arena *a,
                         struct cs_openid_claims *out, struct cs_err *err) CS_MUST_CHECK;
/* "" when there is none. */
const char *cs_openid_claim(const struct cs_openid_claims *c, const char *name);
