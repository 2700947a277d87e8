/* Validates the settings of an S3 client, and keeps its idle connections; see s3.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/curl/url.h"
#include "adapter/s3/internal.h"
#include "base/mem.h"
#include "base/network.h"
#include "base/str.h"

#include <stdlib.h>
#include <string.h>

#define LOWERCASE_AND_DIGITS "abcdefghijklmnopqrstuvwxyz0123456789"
#define NAME_CHARACTERS LOWERCASE_AND_DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZ._-"

enum { MIB = 1024 * 1024 };

static const char *text_or(const char *text, const char *fallback)
{
    if (text != NULL && *text != '\0')
        return text;
    return fallback == NULL ? "" : fallback;
}

static enum cs_rc copy_option(char *out, size_t size, const char *value, const char *option,
                              struct cs_err *err)
{
    if (cs_str_cut(out, size, text_or(value, "")))
        return CS_OK;
    return cs_err_set(err, CS_INVALID, "blob.s3.%s is longer than %zu bytes", option, size - 1);
}

static bool ends_with(const char *text, const char *suffix)
{
    const size_t n = strlen(text);
    return n >= strlen(suffix) && strcmp(text + n - strlen(suffix), suffix) == 0;
}

/* Servers and libcurl remove empty, "." and ".." segments, which would select another object. */
static bool has_valid_segments(const char *path)
{
    for (;;) {
        const size_t n = strcspn(path, "/");
        if (n <= 2 && strspn(path, ".") >= n)
            return false;
        if (path[n] == '\0')
            return true;
        path += n + 1;
    }
}

static enum cs_rc parse_url(const char *text, const char *option, bool allow_plain,
                            struct cs_curl_url *out, struct cs_err *err)
{
    if (strchr(text, '@') != NULL)
        return cs_err_set(err, CS_INVALID, "blob.s3.%s must not contain a user name or password",
                          option);
    if ((!cs_str_starts(text, "https://") && !cs_str_starts(text, "http://")) ||
        !cs_curl_url_parse(text, CS_CURL_URL_KNOWN_SCHEME, out) || out->host[0] == '\0')
        return cs_err_set(err, CS_INVALID, "blob.s3.%s must be an https:// URL, not \"%.200s\"",
                          option, text);
    if (strcmp(out->scheme, "http") == 0 && !allow_plain && !cs_url_local(text))
        return cs_err_set(err, CS_INVALID,
                          "blob.s3.%s (%.200s) would send data to another machine without TLS; use "
                          "https://, or set blob.s3.allow_plain",
                          option, text);
    return CS_OK;
}

static enum cs_rc set_names(struct cs_s3 *s3, const struct cs_s3_settings *s, struct cs_err *err)
{
    CS_TRY(copy_option(s3->bucket, sizeof(s3->bucket), s->bucket, "bucket", err));
    if (strlen(s3->bucket) < 3 || s3->bucket[strspn(s3->bucket, NAME_CHARACTERS)] != '\0')
        return cs_err_set(err, CS_INVALID,
                          "blob.s3.bucket must be a bucket name such as countersign-artifacts, not "
                          "\"%s\"",
                          s3->bucket);
    CS_TRY(copy_option(s3->region, sizeof(s3->region), text_or(s->region, "us-east-1"), "region",
                       err));
    if (s3->region[strspn(s3->region, NAME_CHARACTERS)] != '\0')
        return cs_err_set(err, CS_INVALID,
                          "blob.s3.region must be a name such as eu-central-1, not \"%s\"",
                          s3->region);
    CS_TRY(copy_option(s3->prefix, sizeof(s3->prefix) - 1, s->prefix, "prefix", err));
    if (s3->prefix[0] != '\0') {
        const size_t n = strlen(s3->prefix) - (ends_with(s3->prefix, "/") ? 1 : 0);
        s3->prefix[n] = '\0';
        if (!has_valid_segments(s3->prefix))
            return cs_err_set(err, CS_INVALID,
                              "blob.s3.prefix must be a relative path such as countersign/live, "
                              "not \"%.200s\"",
                              s->prefix);
        memcpy(s3->prefix + n, "/", sizeof("/"));
    }
    return cs_strf(s3->location, sizeof(s3->location), err, "s3://%s/%s", s3->bucket, s3->prefix);
}

static enum cs_rc set_endpoint(struct cs_s3 *s3, const struct cs_s3_settings *s,
                               struct cs_curl_url *url, struct cs_err *err)
{
    const char *text = text_or(s->url, "");
    CS_TRY(parse_url(text, "url", s->allow_plain, url, err));
    const char *path = strpbrk(text + strlen(url->scheme) + strlen("://"), "/?#");
    if (path != NULL && strcmp(path, "/") != 0)
        return cs_err_set(err, CS_INVALID,
                          "blob.s3.url must not have a path (\"%.200s\"); use blob.s3.bucket and "
                          "blob.s3.prefix",
                          path);
    struct cs_ip address;
    s3->path_style = s->path_style || url->host[0] == '[' || cs_ip_read(url->host, &address) ||
                     cs_host_local(url->host, strlen(url->host));
    cs_str_cut(s3->scheme, sizeof(s3->scheme), url->scheme);
    return cs_strf(s3->host, sizeof(s3->host), err, "%s%s%s%s%s", s3->path_style ? "" : s3->bucket,
                   s3->path_style ? "" : ".", url->host, url->default_port ? "" : ":",
                   url->default_port ? "" : url->port);
}

static enum cs_rc set_limits(struct cs_s3 *s3, const struct cs_s3_settings *s, struct cs_err *err)
{
    CS_TRY(copy_option(s3->ca_file, sizeof(s3->ca_file), s->ca_file, "ca_file", err));
    s3->connection = (struct cs_curl_settings){
        .tls = {.ca_file = s3->ca_file},
        .connect_timeout_ms = s->connect_timeout_ms > 0 ? s->connect_timeout_ms : 5000,
        .stall_timeout_s = s->stall_timeout_s > 0 ? s->stall_timeout_s : 20,
        .max_connection_age_s = 300, /* the addresses behind an endpoint change */
        .abandon_dns = true};
    s3->attempts = s->attempts > 0 ? s->attempts : 4;
    s3->retry_window_ms = s->retry_window_ms > 0 ? s->retry_window_ms : 10000;
    s3->multipart_above_bytes =
        s->multipart_above_bytes > 0 ? s->multipart_above_bytes : (uint64_t)64 * MIB;
    s3->part_bytes = s->part_bytes > 0 ? s->part_bytes : (uint64_t)16 * MIB;
    s3->parallel_parts = s->parallel_parts > 0 ? s->parallel_parts : 4;
    if (s3->parallel_parts > CS_S3_MAX_PARALLEL)
        s3->parallel_parts = CS_S3_MAX_PARALLEL;
    return cs_tls_check(&s3->connection.tls, "blob.s3.", err);
}

static enum cs_rc set_sts_url(struct cs_s3 *s3, const struct cs_s3_settings *s, const char *host,
                              struct cs_err *err)
{
    struct cs_s3_credentials *c = &s3->credentials;
    const bool china = ends_with(host, ".amazonaws.com.cn");
    if (*text_or(s->sts_url, "") == '\0' && (china || ends_with(host, ".amazonaws.com")))
        return cs_strf(c->sts_url, sizeof(c->sts_url), err, "https://sts.%s.amazonaws.com%s/",
                       s3->region, china ? ".cn" : "");
    struct cs_curl_url url;
    CS_TRY(
        copy_option(c->sts_url, sizeof(c->sts_url), text_or(s->sts_url, s->url), "sts_url", err));
    return parse_url(c->sts_url, "sts_url", s->allow_plain, &url, err);
}

static enum cs_rc set_credentials(struct cs_s3 *s3, const struct cs_s3_settings *s,
                                  const char *host, struct cs_err *err)
{
    struct cs_s3_credentials *c = &s3->credentials;
    CS_TRY(copy_option(c->file, sizeof(c->file), s->credentials_file, "credentials_file", err));
    if (c->file[0] != '\0')
        return CS_OK;
    CS_TRY(copy_option(c->token_file, sizeof(c->token_file),
                       text_or(s->web_identity_token_file, getenv("AWS_WEB_IDENTITY_TOKEN_FILE")),
                       "web_identity_token_file", err));
    if (c->token_file[0] == '\0')
        return cs_err_set(err, CS_INVALID,
                          "the S3 store has no credentials; set blob.s3.credentials_file, or "
                          "blob.s3.role_arn and blob.s3.web_identity_token_file");
    c->connection = s3->connection;
    CS_TRY(copy_option(c->role_arn, sizeof(c->role_arn),
                       text_or(s->role_arn, getenv("AWS_ROLE_ARN")), "role_arn", err));
    return set_sts_url(s3, s, host, err);
}

enum cs_rc cs_s3_new(const struct cs_s3_settings *settings, struct cs_s3 **out, struct cs_err *err)
{
    CS_AUTO(cs_s3) s3 = cs_calloc(1, sizeof(*s3));
    if (s3 == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    pthread_mutex_init(&s3->lock, NULL);
    cs_s3_credentials_init(&s3->credentials);
    cs_curl_init();
    struct cs_curl_url url = {0};
    CS_TRY(set_names(s3, settings, err));
    CS_TRY(set_endpoint(s3, settings, &url, err));
    CS_TRY(set_limits(s3, settings, err));
    CS_TRY(set_credentials(s3, settings, url.host, err));
    *out = CS_STEAL(s3);
    return CS_OK;
}

void cs_s3_free(struct cs_s3 *s3)
{
    if (s3 == NULL)
        return;
    for (size_t i = 0; i < s3->n_idle; i++)
        cs_curl_client_free(s3->idle[i]);
    cs_s3_credentials_done(&s3->credentials);
    pthread_mutex_destroy(&s3->lock);
    cs_free(s3);
}

void cs_s3_freep(struct cs_s3 **s3)
{
    cs_s3_free(*s3);
    *s3 = NULL;
}

const char *cs_s3_location(const struct cs_s3 *s3)
{
    return s3->location;
}

struct cs_curl_client *cs_s3_acquire_client(struct cs_s3 *s3)
{
    pthread_mutex_lock(&s3->lock);
    struct cs_curl_client *client = s3->n_idle > 0 ? s3->idle[--s3->n_idle] : NULL;
    pthread_mutex_unlock(&s3->lock);
    return client != NULL ? client : cs_curl_client_new();
}

void cs_s3_release_client(struct cs_s3 *s3, struct cs_curl_client *client)
{
    pthread_mutex_lock(&s3->lock);
    if (s3->n_idle < CS_S3_MAX_IDLE)
        s3->idle[s3->n_idle++] = CS_STEAL(client);
    pthread_mutex_unlock(&s3->lock);
    cs_curl_client_free(client);
}

enum cs_rc cs_s3_add_key(const struct cs_s3 *s3, const char *key, struct cs_buf *out,
                         struct cs_err *err)
{
    if (!has_valid_segments(key) || strlen(s3->prefix) + strlen(key) >= CS_S3_KEY_SIZE)
        return cs_err_code(err, CS_INVALID, "s3.key", "\"%.200s\" is not a valid object name", key);
    CS_TRY(cs_s3_encode(out, s3->prefix, true, err));
    return cs_s3_encode(out, key, true, err);
}
