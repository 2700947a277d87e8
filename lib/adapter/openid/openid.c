/* Caches a provider's discovery document and keys for an hour, and implements both steps of a
 * sign-in; see openid.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "email_claims.h"
#include "internal.h"

#include "adapter/curl/url.h"
#include "base/clock.h"
#include "base/hex.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/str.h"
#include "crypto/hash.h"

#include <pthread.h>
#include <string.h>

/* An unknown key triggers a new fetch, but at most every REFETCH_MS, so that forged tokens
 * cannot cause a request each. */
enum { CACHE_MS = 60 * 60 * 1000, REFETCH_MS = 10 * 1000, FAILURE_MS = 2000, MAX_URL = 4096 };

struct cs_openid {
    char *issuer;
    char *client_id;
    char *client_secret;
    char *scopes;
    char *email_claim;
    struct cs_tls_copy tls;
    pthread_mutex_t lock; /* guards the members below; held during fetches */
    /* The discovery document, or NULL. It and 'keys' are replaced but never modified, so a
     * reference can be used without the lock. */
    json_t *discovery;
    json_t *keys;
    int64_t about_ms;
    int64_t keys_ms;
    int64_t failed_ms; /* time of the last failed fetch for a job's token; 0: none */
};

static enum cs_rc provider_unavailable(struct cs_err *err, const struct cs_openid *p,
                                       const char *why)
{
    return cs_err_code(err, CS_RETRY, "provider.away", "%s: %s", p->issuer, why);
}

/* --- discovery document and keys -------------------------------------------------------------- */

static const char lacks_address[] =
    "its discovery document lacks a required endpoint, or lists one without TLS";

static const char *endpoint(const json_t *discovery, const char *name)
{
    const char *url = cs_json_string(discovery, name);
    return url != NULL && fetch_allowed(url) ? url : NULL;
}

/* Fetches the discovery document unless the cached one is fresh. The caller holds the lock. */
static enum cs_rc discover(struct cs_openid *p, struct cs_err *err)
{
    char url[MAX_URL];
    long status = 0;
    json_t *discovery = NULL;
    const size_t len = strlen(p->issuer);
    if (p->discovery != NULL && cs_monotonic_ms() - p->about_ms < CACHE_MS)
        return CS_OK;
    CS_TRY(cs_strf(url, sizeof(url), err, "%s%s.well-known/openid-configuration", p->issuer,
                   p->issuer[len - 1] == '/' ? "" : "/"));
    const struct fetch f = {.tls = &p->tls.tls, .url = url};
    CS_TRY(fetch_json(&f, &status, &discovery, err));
    const char *issuer = cs_json_string(discovery, "issuer");
    if (status != 200 || issuer == NULL || strcmp(issuer, p->issuer) != 0) {
        json_decref(discovery);
        return provider_unavailable(
            err, p, "its discovery document is invalid or belongs to another issuer");
    }
    if (endpoint(discovery, "jwks_uri") == NULL) {
        json_decref(discovery);
        return provider_unavailable(err, p, lacks_address);
    }
    json_decref(p->discovery);
    p->discovery = discovery;
    p->about_ms = cs_monotonic_ms();
    return CS_OK;
}

/* Only sign-in needs these endpoints. The issuer of a CI system's tokens does not have them. */
static enum cs_rc check_signin_endpoints(const struct cs_openid *p, struct cs_err *err)
{
    return endpoint(p->discovery, "authorization_endpoint") != NULL &&
                   endpoint(p->discovery, "token_endpoint") != NULL
               ? CS_OK
               : provider_unavailable(err, p, lacks_address);
}

/* Fetches the keys unless the cached ones are fresh. 'again' means that a token named an unknown
 * key. The caller holds the lock. */
static enum cs_rc fetch_keys(struct cs_openid *p, bool again, struct cs_err *err)
{
    const int64_t age_ms = cs_monotonic_ms() - p->keys_ms;
    json_t *keys = NULL;
    long status = 0;
    if (p->keys != NULL && age_ms < (again ? REFETCH_MS : CACHE_MS))
        return CS_OK;
    const struct fetch f = {.tls = &p->tls.tls, .url = endpoint(p->discovery, "jwks_uri")};
    CS_TRY(fetch_json(&f, &status, &keys, err));
    if (status != 200 || !json_is_array(json_object_get(keys, "keys"))) {
        json_decref(keys);
        return provider_unavailable(err, p, "its key set (JWKS) is invalid");
    }
    json_decref(p->keys);
    p->keys = keys;
    p->keys_ms = cs_monotonic_ms();
    return CS_OK;
}

/* Returns the discovery document and the keys. Either pointer may be NULL if it is not needed.
 * The caller releases the results with json_decref. */
static enum cs_rc get_metadata(struct cs_openid *p, bool again, json_t **discovery, json_t **keys,
                               struct cs_err *err)
{
    pthread_mutex_lock(&p->lock);
    enum cs_rc rc = discover(p, err);
    if (rc == CS_OK && discovery != NULL)
        rc = check_signin_endpoints(p, err);
    if (rc == CS_OK && keys != NULL)
        rc = fetch_keys(p, again, err);
    if (rc == CS_OK && keys != NULL)
        *keys = json_incref(p->keys);
    if (rc == CS_OK && discovery != NULL)
        *discovery = json_incref(p->discovery);
    pthread_mutex_unlock(&p->lock);
    return rc;
}

/* --- authorization request -------------------------------------------------------------------- */

struct pair {
    const char *name;
    const char *value;
};

static enum cs_rc add_pairs(const struct pair *pairs, size_t n, struct cs_buf *out,
                            struct cs_err *err)
{
    for (size_t i = 0; i < n; i++) {
        if (pairs[i].value == NULL)
            continue;
        CS_AUTO_STR safe = cs_curl_escape(pairs[i].value);
        if (safe == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        CS_TRY(cs_buf_addf(out, err, "%s%s=%s", i == 0 ? "" : "&", pairs[i].name, safe));
    }
    return CS_OK;
}

enum cs_rc cs_openid_authorization_url(struct cs_openid *p, const struct cs_openid_login *j,
                                       struct cs_arena *a, const char **out, struct cs_err *err)
{
    CS_AUTO_BUF url = CS_BUF_INIT(2 * MAX_URL);
    uint8_t sha256[CS_SHA256_SIZE];
    cs_sha256(j->verifier, strlen(j->verifier), sha256);
    CS_AUTO_STR challenge = cs_base64url_encode(sha256, sizeof(sha256));
    const struct pair pairs[] = {{"response_type", "code"},
                                 {"client_id", p->client_id},
                                 {"redirect_uri", j->redirect_uri},
                                 {"scope", p->scopes},
                                 {"state", j->state},
                                 {"nonce", j->nonce},
                                 {"code_challenge", challenge},
                                 {"code_challenge_method", "S256"}};
    json_t *discovery = NULL;
    CS_TRY(get_metadata(p, false, &discovery, NULL, err));
    const char *to = endpoint(discovery, "authorization_endpoint");
    const enum cs_rc rc = cs_buf_addf(&url, err, "%s%s", to, strchr(to, '?') == NULL ? "?" : "&");
    json_decref(discovery);
    CS_TRY(rc);
    CS_TRY(add_pairs(pairs, sizeof(pairs) / sizeof(pairs[0]), &url, err));
    *out = cs_arena_strdup(a, cs_buf_cstr(&url));
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* --- code exchange ---------------------------------------------------------------------------- */

/* Sends the client secret with HTTP Basic, unless the provider supports only client_secret_post. */
static bool wants_post(const json_t *discovery)
{
    const json_t *methods = json_object_get(discovery, "token_endpoint_auth_methods_supported");
    const json_t *one = NULL;
    size_t i = 0;
    bool post = false;
    json_array_foreach(methods, i, one)
    {
        const char *name = json_string_value(one);
        if (name != NULL && strcmp(name, "client_secret_basic") == 0)
            return false;
        post = post || (name != NULL && strcmp(name, "client_secret_post") == 0);
    }
    return post;
}

static enum cs_rc exchange_code(const struct cs_openid *p, const json_t *discovery,
                                const struct cs_openid_login *j, const char *code, json_t **out,
                                struct cs_err *err)
{
    CS_AUTO_BUF form = CS_BUF_INIT(2 * MAX_URL);
    long status = 0;
    const bool secret = p->client_secret[0] != '\0';
    const bool basic = secret && !wants_post(discovery);
    const struct pair pairs[] = {{"grant_type", "authorization_code"},
                                 {"code", code},
                                 {"redirect_uri", j->redirect_uri},
                                 {"code_verifier", j->verifier},
                                 {"client_id", basic ? NULL : p->client_id},
                                 {"client_secret", secret && !basic ? p->client_secret : NULL}};
    CS_TRY(add_pairs(pairs, sizeof(pairs) / sizeof(pairs[0]), &form, err));
    CS_AUTO_STR user = cs_curl_escape(p->client_id); /* RFC 6749, 2.3.1 */
    CS_AUTO_STR password = cs_curl_escape(p->client_secret);
    const struct fetch f = {.tls = &p->tls.tls,
                            .url = endpoint(discovery, "token_endpoint"),
                            .form = cs_buf_cstr(&form),
                            .user = basic ? user : NULL,
                            .secret = basic ? password : NULL};
    CS_TRY(fetch_json(&f, &status, out, err));
    if (status == 200 && json_is_string(json_object_get(*out, "id_token")))
        return CS_OK;
    const char *why = cs_json_string(*out, "error_description");
    const char *name = cs_json_string(*out, "error");
    cs_ignore(cs_err_code(err, status / 100 == 5 ? CS_RETRY : CS_DENIED, "provider.refused",
                          "the identity provider rejected the sign-in: %.200s",
                          why != NULL    ? why
                          : name != NULL ? name
                                         : "no reason given"),
              "returned below");
    json_decref(*out);
    *out = NULL;
    return status / 100 == 5 ? CS_RETRY : CS_DENIED;
}

static const char *claim(const json_t *claims, const char *name, struct cs_arena *a)
{
    const char *s = cs_json_string(claims, name);
    const char *copy = s == NULL ? NULL : cs_arena_strdup(a, s);
    return copy == NULL ? "" : copy;
}

/* If the token names an unknown key, fetches the keys once more, because they may have rotated. */
static enum cs_rc read_token(struct cs_openid *p, const char *token, const char *nonce,
                             json_t **claims, struct cs_err *err)
{
    const struct token_rules r = {.issuer = p->issuer,
                                  .client_id = p->client_id,
                                  .nonce = nonce,
                                  .now_s = cs_now_ms() / 1000};
    enum cs_rc rc = CS_NOT_FOUND;
    for (int again = 0; again < 2 && rc == CS_NOT_FOUND; again++) {
        json_t *keys = NULL;
        CS_TRY(get_metadata(p, again != 0, NULL, &keys, err));
        rc = id_token_read(token, keys, &r, claims, err);
        json_decref(keys);
    }
    return rc == CS_NOT_FOUND ? CS_DENIED : rc;
}

/* Many providers return the e-mail address only from the userinfo endpoint. Merges it into
 * 'claims'. A failure does not end the sign-in, because a linked identity needs no address, and
 * AD FS often responds with 401. Returns false if the failure may be temporary. */
static bool merge_userinfo(const struct cs_openid *p, const json_t *discovery,
                           const json_t *response, json_t *claims)
{
    const char *url = endpoint(discovery, "userinfo_endpoint");
    const char *token = cs_json_string(response, "access_token");
    json_auto_t *more = NULL;
    struct cs_err err = {0};
    long status = 0;
    if (json_object_get(claims, p->email_claim) != NULL || url == NULL || token == NULL)
        return true;
    const struct fetch f = {.tls = &p->tls.tls, .url = url, .bearer = token};
    const enum cs_rc rc = fetch_json(&f, &status, &more, &err);
    if (rc != CS_OK || status != 200) {
        cs_log_warn("signin.userinfo_failed", CS_KS("issuer", p->issuer), CS_KI("status", status),
                    CS_KS("msg", err.msg));
        return status / 100 == 4 && status != 408 && status != 429;
    }
    if (json_equal(json_object_get(more, "sub"), json_object_get(claims, "sub")))
        email_claims_merge(claims, more);
    return true;
}

enum cs_rc cs_openid_redeem(struct cs_openid *p, const struct cs_openid_login *j, const char *code,
                            struct cs_arena *a, struct cs_openid_person *out, struct cs_err *err)
{
    json_t *response = NULL;
    json_t *claims = NULL;
    json_t *discovery = NULL;
    CS_TRY(get_metadata(p, false, &discovery, NULL, err));
    enum cs_rc rc = exchange_code(p, discovery, j, code, &response, err);
    if (rc == CS_OK)
        rc = read_token(p, cs_json_string(response, "id_token"), j->nonce, &claims, err);
    const bool unavailable = rc == CS_OK && !merge_userinfo(p, discovery, response, claims);
    json_decref(discovery);
    json_decref(response);
    if (rc != CS_OK) {
        json_decref(claims);
        return rc;
    }
    *out = (struct cs_openid_person){.issuer = claim(claims, "iss", a),
                                     .subject = claim(claims, "sub", a),
                                     .email = claim(claims, p->email_claim, a),
                                     .email_status = email_claims_status_of(claims, p->email_claim),
                                     .hosted_domain = claim(claims, "hd", a),
                                     .name = claim(claims, "name", a),
                                     .email_unavailable = unavailable};
    json_decref(claims);
    return out->subject[0] != '\0' ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

/* --- identity tokens of CI jobs --------------------------------------------------------------- */

/* Every API call of a job carries its token. A failed fetch is remembered briefly, so that the
 * calls queued on the lock do not each wait for a timeout. */
static enum cs_rc keys_for_job(struct cs_openid *p, bool again, json_t **keys, struct cs_err *err)
{
    pthread_mutex_lock(&p->lock);
    const int64_t now = cs_monotonic_ms();
    const bool kept = !again && p->keys != NULL && now - p->keys_ms < CACHE_MS;
    enum cs_rc rc = CS_OK;
    if (!kept && p->failed_ms != 0 && now - p->failed_ms < FAILURE_MS) {
        rc = provider_unavailable(err, p, "a recent request to it failed; try again shortly");
    } else if (!kept) {
        rc = discover(p, err);
        rc = rc == CS_OK ? fetch_keys(p, again, err) : rc;
        p->failed_ms = rc == CS_OK ? 0 : cs_monotonic_ms();
    }
    *keys = rc == CS_OK ? json_incref(p->keys) : NULL;
    pthread_mutex_unlock(&p->lock);
    return rc;
}

enum cs_rc cs_openid_verify_job_token(struct cs_openid *p, const char *token, struct cs_arena *a,
                                      struct cs_openid_claims *out, struct cs_err *err)
{
    const struct token_rules r = {.issuer = p->issuer, .client_id = p->client_id};
    json_t *claims = NULL;
    enum cs_rc rc = CS_NOT_FOUND;
    for (int again = 0; again < 2 && rc == CS_NOT_FOUND; again++) {
        json_t *keys = NULL;
        CS_TRY(keys_for_job(p, again != 0, &keys, err));
        rc = id_token_verify_signature(token, keys, &claims, NULL);
        json_decref(keys);
    }
    if (rc != CS_OK)
        return cs_err_code(err, CS_DENIED, "identity.signature",
                           "this identity token is not signed with a key that %.200s publishes; "
                           "send a new token, complete and unmodified",
                           p->issuer);
    rc = job_validate_claims(claims, &r, a, out, err);
    json_decref(claims);
    return rc;
}

/* --- creation and cleanup --------------------------------------------------------------------- */

enum cs_rc cs_openid_new(const struct cs_openid_options *o, struct cs_openid **out,
                         struct cs_err *err)
{
    if (!fetch_allowed(o->issuer) || strpbrk(o->issuer, "?#") != NULL)
        return cs_err_set(err, CS_INVALID,
                          "invalid issuer '%s'; use a URL such as https://id.example.com (http is "
                          "allowed only for localhost)",
                          o->issuer);
    struct cs_openid *p = cs_calloc(1, sizeof(*p));
    if (p == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    pthread_mutex_init(&p->lock, NULL);
    p->issuer = cs_strdup(o->issuer);
    p->client_id = cs_strdup(o->client_id);
    p->client_secret = cs_strdup(o->client_secret);
    p->scopes = cs_strdup(o->scopes);
    p->email_claim =
        cs_strdup(o->email_claim == NULL || o->email_claim[0] == '\0' ? "email" : o->email_claim);
    const bool whole = p->issuer != NULL && p->client_id != NULL && p->client_secret != NULL &&
                       p->scopes != NULL && p->email_claim != NULL;
    if (!whole || cs_tls_copy(&o->tls, &p->tls, err) != CS_OK) {
        cs_openid_free(p);
        return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    *out = p;
    return CS_OK;
}

void cs_openid_free(struct cs_openid *p)
{
    if (p == NULL)
        return;
    json_decref(p->discovery);
    json_decref(p->keys);
    cs_free(p->issuer);
    cs_free(p->client_id);
    cs_free(p->client_secret);
    cs_free(p->scopes);
    cs_free(p->email_claim);
    cs_tls_copy_done(&p->tls);
    pthread_mutex_destroy(&p->lock);
    cs_free(p);
}
