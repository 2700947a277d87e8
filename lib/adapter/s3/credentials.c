/* Reads credentials files and obtains temporary keys from STS; see credentials.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/s3/credentials.h"

#include "adapter/s3/response.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "base/secret_file.h"
#include "base/str.h"
#include "crypto/hash.h"

#include <string.h>

enum { MAX_TEXT = 64 * 1024, RENEWAL_PAUSE_MS = 10000, STS_TIMEOUT_MS = 15000 };

void cs_s3_credentials_init(struct cs_s3_credentials *c)
{
    pthread_mutex_init(&c->renewal, NULL);
    pthread_mutex_init(&c->lock, NULL);
}

void cs_s3_credentials_done(struct cs_s3_credentials *c)
{
    pthread_mutex_destroy(&c->renewal);
    pthread_mutex_destroy(&c->lock);
    cs_s3_access_key_wipe(&c->key);
}

static void wipe_buffer(struct cs_buf *b)
{
    if (b->ptr != NULL)
        cs_wipe(b->ptr, b->len);
    cs_buf_done(b);
}
#define AUTO_SECRET_BUF CS_CLEANUP(wipe_buffer) struct cs_buf

/* --- the credentials file --------------------------------------------------------------------- */

static bool is_blank(uint8_t c)
{
    return c == ' ' || c == '\t' || c == '\r';
}

static struct cs_bytes trim(struct cs_bytes s)
{
    while (s.len > 0 && is_blank(s.ptr[0]))
        s = cs_bytes(s.ptr + 1, s.len - 1);
    while (s.len > 0 && is_blank(s.ptr[s.len - 1]))
        s.len--;
    return s;
}

/* Returns the trimmed text before the first 'separator', and removes both from *rest. */
static struct cs_bytes split_off(struct cs_bytes *rest, char separator)
{
    size_t n = 0;
    while (n < rest->len && rest->ptr[n] != (uint8_t)separator)
        n++;
    const struct cs_bytes head = cs_bytes(rest->ptr, n);
    const size_t used = n < rest->len ? n + 1 : n;
    if (used > 0)
        *rest = cs_bytes(rest->ptr + used, rest->len - used);
    return trim(head);
}

static bool equals(struct cs_bytes s, const char *text)
{
    return cs_bytes_eq(s, cs_bytes_str(text));
}

static enum cs_rc read_setting(struct cs_bytes line, struct cs_s3_access_key *key,
                               struct cs_err *err)
{
    const struct {
        const char *name;
        char *out;
        size_t size;
    } settings[] = {{"aws_access_key_id", key->id, sizeof(key->id)},
                    {"aws_secret_access_key", key->secret, sizeof(key->secret)},
                    {"aws_session_token", key->session_token, sizeof(key->session_token)}};
    const struct cs_bytes name = split_off(&line, '=');
    const struct cs_bytes value = trim(line);
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        if (!equals(name, settings[i].name))
            continue;
        char *out = settings[i].out;
        if (value.len >= settings[i].size)
            return cs_err_set(err, CS_INVALID, "%s is too long", settings[i].name);
        memcpy(out, value.ptr, value.len);
        out[value.len] = '\0';
        if (strlen(out) != value.len || (out != key->secret && !cs_s3_is_header_safe(out)))
            return cs_err_set(err, CS_INVALID, "%s contains an invalid character",
                              settings[i].name);
    }
    return CS_OK;
}

enum cs_rc cs_s3_parse_credentials(struct cs_bytes text, struct cs_s3_access_key *out,
                                   struct cs_err *err)
{
    if (text.len >= 3 && memcmp(text.ptr, "\xEF\xBB\xBF", 3) == 0)
        text = cs_bytes(text.ptr + 3, text.len - 3);
    size_t profiles = 0;
    for (struct cs_bytes rest = text; rest.len > 0;) {
        const struct cs_bytes line = split_off(&rest, '\n');
        profiles += line.len > 0 && line.ptr[0] == '[' ? 1 : 0;
    }
    *out = (struct cs_s3_access_key){0};
    bool selected = profiles == 0;
    for (struct cs_bytes rest = text; rest.len > 0;) {
        const struct cs_bytes line = split_off(&rest, '\n');
        if (line.len > 0 && line.ptr[0] == '[')
            selected = profiles == 1 || equals(line, "[default]");
        else if (selected)
            CS_TRY(read_setting(line, out, err));
    }
    if (out->id[0] == '\0' || out->secret[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "the profile [default] needs the lines \"aws_access_key_id = ...\" and "
                          "\"aws_secret_access_key = ...\"");
    return CS_OK;
}

/* Another program may be rewriting the file, so the last valid key outlasts an invalid file. */
static enum cs_rc get_from_file(struct cs_s3_credentials *c, struct cs_s3_access_key *out,
                                struct cs_err *err)
{
    AUTO_SECRET_BUF text = CS_BUF_INIT(MAX_TEXT);
    struct cs_err cause = {0};
    const bool valid = cs_file_read(c->file, &text, &cause) == CS_OK &&
                       cs_s3_parse_credentials(cs_buf_view(&text), out, &cause) == CS_OK;
    pthread_mutex_lock(&c->lock);
    if (valid)
        c->key = *out;
    else
        *out = c->key;
    const bool first_failure = !valid && c->failure.rc == CS_OK;
    c->failure.rc = valid ? CS_OK : CS_RETRY;
    pthread_mutex_unlock(&c->lock);
    if (out->id[0] == '\0')
        return cs_err_code(err, CS_RETRY, "s3.credentials",
                           "cannot use blob.s3.credentials_file (%.150s): %.300s", c->file,
                           cause.msg);
    if (first_failure)
        cs_log_warn("s3.previous_credentials_used", CS_KS("file", c->file), CS_KERR(&cause));
    return CS_OK;
}

/* --- workload identity ------------------------------------------------------------------------ */

/* The platform replaces the token before it expires, so it is read for each request. */
static enum cs_rc build_form(const struct cs_s3_credentials *c, struct cs_buf *form,
                             struct cs_err *err)
{
    char token[CS_SECRET_SIZE];
    struct cs_err cause = {0};
    CS_TRY(cs_buf_reserve(form, MAX_TEXT / 2, err)); /* growing would leave copies of the token */
    CS_TRY(cs_buf_add_str(
        form, "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=countersign",
        err));
    if (c->role_arn[0] != '\0') {
        CS_TRY(cs_buf_add_str(form, "&RoleArn=", err));
        CS_TRY(cs_s3_encode(form, c->role_arn, false, err));
    }
    CS_TRY(cs_buf_add_str(form, "&WebIdentityToken=", err));
    if (cs_secret_file_read(c->token_file, token, &cause) != CS_OK)
        return cs_err_code(err, CS_RETRY, "s3.credentials",
                           "cannot use blob.s3.web_identity_token_file: %.400s", cause.msg);
    const enum cs_rc rc = cs_s3_encode(form, token, false, err);
    cs_wipe(token, sizeof(token));
    return rc;
}

static enum cs_rc explain_refusal(const struct cs_s3_credentials *c, long status,
                                  struct cs_bytes body, struct cs_err *err)
{
    struct cs_s3_server_error e;
    cs_s3_parse_error(body, &e);
    if (status >= 500 || status == 429 || strcmp(e.code, "Throttling") == 0 ||
        strcmp(e.code, "IDPCommunicationError") == 0)
        return cs_err_code(err, CS_RETRY, "s3.credentials",
                           "STS at %.150s is unavailable: HTTP %ld %s %s", c->sts_url, status,
                           e.code, e.message);
    return cs_err_code(err, CS_DENIED, "s3.denied",
                       "STS refuses the web identity token (HTTP %ld %s %.150s); allow "
                       "sts:AssumeRoleWithWebIdentity for the token's subject and audience in the "
                       "trust policy of the role \"%.130s\"",
                       status, e.code, e.message, c->role_arn);
}

static enum cs_rc assume_role(const struct cs_s3_credentials *c, struct cs_s3_access_key *key,
                              int64_t *expires_ms, struct cs_err *err)
{
    AUTO_SECRET_BUF form = CS_BUF_INIT(MAX_TEXT);
    AUTO_SECRET_BUF response = CS_BUF_INIT(MAX_TEXT);
    CS_TRY(build_form(c, &form, err));
    struct cs_curl_request request = {.url = c->sts_url,
                                      .settings = c->connection,
                                      .method = "POST",
                                      .body = cs_buf_view(&form),
                                      .response = &response};
    request.settings.timeout_ms = STS_TIMEOUT_MS;
    struct cs_curl_result result;
    if (!cs_curl_send_once(&request, &result)) {
        if (cs_curl_tls_error(&result, "STS (blob.s3.sts_url)", CS_RETRY, err))
            return CS_RETRY;
        return cs_err_code(err, CS_RETRY, "s3.credentials", "cannot reach STS at %.150s: %s",
                           c->sts_url, result.detail);
    }
    if (result.status != 200)
        return explain_refusal(c, result.status, cs_buf_view(&response), err);
    struct cs_err cause = {0};
    if (cs_s3_parse_session(cs_buf_view(&response), key, expires_ms, &cause) != CS_OK)
        return cs_err_code(err, CS_RETRY, "s3.credentials", "STS at %.150s: %.200s", c->sts_url,
                           cause.msg);
    if (*expires_ms <= cs_now_ms())
        return cs_err_code(err, CS_RETRY, "s3.credentials",
                           "STS returned credentials that have expired; check the system clock");
    return CS_OK;
}

/* The caller holds c->renewal. */
static void renew(struct cs_s3_credentials *c)
{
    CS_CLEANUP(cs_s3_access_key_wipe) struct cs_s3_access_key key = {0};
    struct cs_err failure = {0};
    int64_t expires_ms = 0;
    const bool renewed = assume_role(c, &key, &expires_ms, &failure) == CS_OK;
    const int64_t now_ms = cs_now_ms();
    pthread_mutex_lock(&c->lock);
    const bool keeps_previous = !renewed && now_ms < c->expires_ms;
    if (renewed) {
        c->key = key;
        c->expires_ms = expires_ms;
    }
    c->renew_ms = now_ms + (renewed ? (expires_ms - now_ms) / 2 : RENEWAL_PAUSE_MS);
    c->failure = failure;
    c->renewals++;
    pthread_mutex_unlock(&c->lock);
    if (keeps_previous)
        cs_log_warn("s3.credentials_not_renewed", CS_KERR(&failure));
}

/* One thread asks STS. The others wait for its result only if they have no valid key. */
static enum cs_rc get_from_sts(struct cs_s3_credentials *c, struct cs_s3_access_key *out,
                               struct cs_err *err)
{
    pthread_mutex_lock(&c->lock);
    const bool valid = cs_now_ms() < c->expires_ms;
    const bool due = !valid || cs_now_ms() >= c->renew_ms;
    const uint64_t renewals = c->renewals;
    pthread_mutex_unlock(&c->lock);
    if (due &&
        (valid ? pthread_mutex_trylock(&c->renewal) : pthread_mutex_lock(&c->renewal)) == 0) {
        if (c->renewals == renewals)
            renew(c);
        pthread_mutex_unlock(&c->renewal);
    }
    pthread_mutex_lock(&c->lock);
    *out = c->key;
    const enum cs_rc rc = cs_now_ms() < c->expires_ms ? CS_OK : c->failure.rc;
    if (rc != CS_OK && err != NULL)
        *err = c->failure;
    pthread_mutex_unlock(&c->lock);
    return rc;
}

enum cs_rc cs_s3_credentials_get(struct cs_s3_credentials *c, struct cs_s3_access_key *out,
                                 struct cs_err *err)
{
    return c->file[0] != '\0' ? get_from_file(c, out, err) : get_from_sts(c, out, err);
}

bool cs_s3_credentials_reject(struct cs_s3_credentials *c, const struct cs_s3_access_key *key)
{
    if (c->file[0] != '\0')
        return false;
    pthread_mutex_lock(&c->lock);
    if (strcmp(c->key.id, key->id) == 0)
        c->expires_ms = 0;
    pthread_mutex_unlock(&c->lock);
    return true;
}
