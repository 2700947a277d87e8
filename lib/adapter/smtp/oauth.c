/* Obtains access tokens for the mail relay (RFC 6749); see oauth.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "oauth.h"

#include "adapter/curl/client.h"
#include "adapter/curl/url.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "codec/json_members.h"
#include "service_account.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_BODY = 64 << 10, MARGIN_MS = 300000, DEFAULT_LIFETIME_S = 600, MAX_LIFETIME_S = 86400 };
enum { URL, CLIENT_ID, CLIENT_SECRET, REFRESH_TOKEN, SCOPE, CA_FILE, MAILBOX, TEXTS };

struct smtp_oauth {
    char *texts[TEXTS];
    struct smtp_service_account *account; /* NULL for the other grants */
    int timeout_ms;
    char *token;
    int64_t renew_ms; /* monotonic, like expires_ms */
    int64_t expires_ms;
};

static bool is_set(const char *text)
{
    return text != NULL && *text != '\0';
}

bool smtp_oauth_configured(const struct cs_smtp_oauth *o)
{
    return is_set(o->token_url) || is_set(o->client_id) || is_set(o->client_secret) ||
           is_set(o->refresh_token) || is_set(o->service_account_file) || is_set(o->scope) ||
           is_set(o->ca_file);
}

/* Returns what is wrong with the combination of options, or NULL. */
static const char *inconsistency(const struct cs_smtp_options *o)
{
    const struct cs_smtp_oauth *a = &o->oauth;
    if (!is_set(o->user))
        return "OAuth requires smtp.user, the address of the mailbox that sends the mails";
    if (is_set(o->password))
        return "smtp.password cannot be used with OAuth; remove it or the smtp.oauth_ options";
    if (is_set(a->service_account_file))
        return is_set(a->client_id) || is_set(a->client_secret) || is_set(a->refresh_token)
                   ? "smtp.oauth_service_account_file cannot be used with smtp.oauth_client_id, "
                     "smtp.oauth_client_secret or smtp.oauth_refresh_token"
                   : NULL;
    if (!is_set(a->token_url))
        return "OAuth requires smtp.oauth_token_url or smtp.oauth_service_account_file";
    if (!is_set(a->client_id))
        return "OAuth requires smtp.oauth_client_id";
    if (!is_set(a->client_secret) && !is_set(a->refresh_token))
        return "OAuth requires smtp.oauth_client_secret_file or smtp.oauth_refresh_token_file";
    return NULL;
}

static enum cs_rc check_url(const char *url, struct cs_err *err)
{
    struct cs_curl_url parsed;
    if (cs_curl_url_parse(url, CS_CURL_URL_KNOWN_SCHEME, &parsed) &&
        (strcmp(parsed.scheme, "https") == 0 ||
         (strcmp(parsed.scheme, "http") == 0 &&
          (cs_host_local(parsed.host, strlen(parsed.host)) || !CS_GUARD("smtp-oauth-plain")))))
        return CS_OK;
    return cs_err_code(err, CS_INVALID, "mail.oauth",
                       "the token endpoint '%.200s' (smtp.oauth_token_url) is not an https URL",
                       url);
}

/* A refresh token already has its scope. */
static const char *scope_of(const struct cs_smtp_oauth *a)
{
    if (is_set(a->scope) || is_set(a->refresh_token))
        return a->scope;
    return is_set(a->service_account_file) ? "https://mail.google.com/"
                                           : "https://outlook.office365.com/.default";
}

static enum cs_rc configure(struct smtp_oauth *oauth, const struct cs_smtp_options *o,
                            struct cs_err *err)
{
    const struct cs_smtp_oauth *a = &o->oauth;
    const char *problem = inconsistency(o);
    if (problem != NULL)
        return cs_err_code(err, CS_INVALID, "mail.oauth", "%s", problem);
    CS_TRY(cs_tls_check(&(struct cs_tls){.on = true, .ca_file = a->ca_file}, "smtp.oauth_", err));
    if (is_set(a->service_account_file))
        CS_TRY(smtp_service_account_read(a->service_account_file, &oauth->account, err));
    const char *const texts[TEXTS] = {[URL] = is_set(a->token_url)
                                                  ? a->token_url
                                                  : smtp_service_account_token_url(oauth->account),
                                      [CLIENT_ID] = a->client_id,
                                      [CLIENT_SECRET] = a->client_secret,
                                      [REFRESH_TOKEN] = a->refresh_token,
                                      [SCOPE] = scope_of(a),
                                      [CA_FILE] = a->ca_file,
                                      [MAILBOX] = o->user};
    for (size_t i = 0; i < TEXTS; i++) {
        oauth->texts[i] = cs_strdup(texts[i] == NULL ? "" : texts[i]);
        if (oauth->texts[i] == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
    }
    oauth->timeout_ms = o->timeout_ms / 3;
    return check_url(oauth->texts[URL], err);
}

enum cs_rc smtp_oauth_open(const struct cs_smtp_options *o, struct smtp_oauth **out,
                           struct cs_err *err)
{
    struct smtp_oauth *oauth = cs_calloc(1, sizeof(*oauth));
    if (oauth == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = configure(oauth, o, err);
    if (rc == CS_OK)
        *out = oauth;
    else
        smtp_oauth_close(oauth);
    return rc;
}

void smtp_oauth_discard(struct smtp_oauth *oauth)
{
    cs_secret_free(oauth->token);
    oauth->token = NULL;
}

void smtp_oauth_close(struct smtp_oauth *oauth)
{
    if (oauth == NULL)
        return;
    smtp_oauth_discard(oauth);
    smtp_service_account_free(oauth->account);
    for (size_t i = 0; i < TEXTS; i++)
        cs_secret_free(oauth->texts[i]);
    cs_free(oauth);
}

static enum cs_rc add_field(struct cs_buf *form, const char *name, const char *value,
                            struct cs_err *err)
{
    if (value[0] == '\0')
        return CS_OK;
    char *escaped = cs_curl_escape(value);
    if (escaped == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = cs_buf_addf(form, err, "&%s=%s", name, escaped);
    cs_secret_free(escaped);
    return rc;
}

static enum cs_rc build_form(const struct smtp_oauth *oauth, struct cs_buf *form,
                             struct cs_err *err)
{
    char *const *t = oauth->texts;
    if (oauth->account != NULL) {
        CS_TRY(cs_buf_add_str(
            form,
            "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=", err));
        return smtp_service_account_assertion(oauth->account, t[MAILBOX], t[SCOPE], form, err);
    }
    CS_TRY(cs_buf_addf(form, err, "grant_type=%s",
                       is_set(t[REFRESH_TOKEN]) ? "refresh_token" : "client_credentials"));
    CS_TRY(add_field(form, "client_id", t[CLIENT_ID], err));
    CS_TRY(add_field(form, "client_secret", t[CLIENT_SECRET], err));
    CS_TRY(add_field(form, "refresh_token", t[REFRESH_TOKEN], err));
    return add_field(form, "scope", t[SCOPE], err);
}

static enum cs_rc request_failed(long status, const json_t *response, struct cs_err *err)
{
    const char *description = cs_json_text(response, "error_description");
    const size_t line = strcspn(description, "\r\n");
    const bool temporary = status >= 500 || status == 429 || status == 408;
    char reason[280];
    cs_ignore(cs_strf(reason, sizeof(reason), NULL, "%.40s%s%.*s", cs_json_text(response, "error"),
                      line == 0 ? "" : ": ", (int)line, description),
              "a long description is truncated");
    cs_utf8_mend(reason);
    return cs_err_code(err, temporary ? CS_RETRY : CS_DENIED,
                       temporary ? "mail.later" : "mail.login",
                       "the OAuth token endpoint issued no access token for the mail relay (HTTP "
                       "%ld): %s",
                       status, reason[0] == '\0' ? "check smtp.oauth_token_url" : reason);
}

/* Microsoft's older endpoint sends the number as a string. */
static int64_t lifetime_ms(const json_t *response)
{
    const json_t *value = json_object_get(response, "expires_in");
    const int64_t seconds = json_is_integer(value)
                                ? json_integer_value(value)
                                : strtoll(cs_json_text(response, "expires_in"), NULL, 10);
    if (seconds <= 0)
        return DEFAULT_LIFETIME_S * INT64_C(1000);
    return (seconds > MAX_LIFETIME_S ? MAX_LIFETIME_S : seconds) * 1000;
}

static enum cs_rc replace(char **secret, const char *text, struct cs_err *err)
{
    char *copy = cs_strdup(text);
    if (copy == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    cs_secret_free(*secret);
    *secret = copy;
    return CS_OK;
}

static enum cs_rc store_token(struct smtp_oauth *oauth, const json_t *response, int64_t asked_ms,
                              struct cs_err *err)
{
    const int64_t lifetime = lifetime_ms(response);
    CS_TRY(replace(&oauth->token, cs_json_text(response, "access_token"), err));
    oauth->expires_ms = asked_ms + lifetime;
    oauth->renew_ms = oauth->expires_ms - (lifetime / 2 < MARGIN_MS ? lifetime / 2 : MARGIN_MS);
    if (!is_set(oauth->texts[REFRESH_TOKEN]) || !is_set(cs_json_text(response, "refresh_token")))
        return CS_OK;
    return replace(&oauth->texts[REFRESH_TOKEN], cs_json_text(response, "refresh_token"), err);
}

static void wipe_buffer(struct cs_buf *b)
{
    if (b->ptr != NULL)
        explicit_bzero(b->ptr, b->cap);
    cs_buf_done(b);
}

static enum cs_rc request_token(struct smtp_oauth *oauth, struct cs_err *err)
{
    static const struct cs_curl_header headers[] = {
        {"Content-Type", "application/x-www-form-urlencoded"}, {"Accept", "application/json"}};
    CS_CLEANUP(wipe_buffer) struct cs_buf form = CS_BUF_INIT(MAX_BODY);
    CS_CLEANUP(wipe_buffer) struct cs_buf body = CS_BUF_INIT(MAX_BODY);
    struct cs_curl_result result;
    CS_TRY(build_form(oauth, &form, err));
    const struct cs_curl_request request = {
        .url = oauth->texts[URL],
        .settings = {.tls = {.ca_file = oauth->texts[CA_FILE]},
                     .no_proxy = cs_url_local(oauth->texts[URL]),
                     .timeout_ms = oauth->timeout_ms},
        .method = "POST",
        .body = cs_buf_view(&form),
        .headers = headers,
        .n_headers = sizeof(headers) / sizeof(headers[0]),
        .response = &body};
    const int64_t asked_ms = cs_monotonic_ms();
    if (!cs_curl_send_once(&request, &result)) {
        if (cs_curl_tls_error(&result, "the OAuth token endpoint (smtp.oauth_token_url)", CS_DENIED,
                              err))
            return CS_DENIED;
        return cs_err_code(err, CS_RETRY, "mail.later",
                           "cannot get an access token for the mail relay from "
                           "smtp.oauth_token_url: %s",
                           result.detail);
    }
    json_t *response = json_loadb((const char *)body.ptr, body.len, 0, NULL);
    const enum cs_rc rc = result.status == 200 && is_set(cs_json_text(response, "access_token"))
                              ? store_token(oauth, response, asked_ms, err)
                              : request_failed(result.status, response, err);
    json_decref(response);
    return rc;
}

enum cs_rc smtp_oauth_token(struct smtp_oauth *oauth, const char **token, bool *cached,
                            struct cs_err *err)
{
    bool renewed = false;
    if (oauth->token == NULL || cs_monotonic_ms() >= oauth->renew_ms) {
        struct cs_err why = {0};
        const enum cs_rc rc = request_token(oauth, &why);
        renewed = rc == CS_OK;
        if (!renewed && (oauth->token == NULL || cs_monotonic_ms() >= oauth->expires_ms))
            return cs_err_code(err, rc, why.code, "%s", why.msg);
        if (!renewed)
            cs_log_warn("mail.token_not_renewed", CS_KERR(&why));
    }
    *token = oauth->token;
    *cached = !renewed;
    return CS_OK;
}
