/* Parses and validates the URL and the headers of a download; see request.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "request.h"

#include "base/guard.h"
#include "base/str.h"

#include <ctype.h>
#include <string.h>

enum { MAX_NAME = 128, MAX_VALUE = 8192, MAX_URL = 16384 };

static void text_freep(char **text)
{
    curl_free(*text);
}

/* Percent-encodes spaces and non-ASCII bytes after the host, as browsers do, because users type
 * them. Existing escapes stay unchanged, because signed URLs depend on their exact form. */
static enum cs_rc escape(const char *url, struct cs_buf *out)
{
    const char *host = strstr(url, "://");
    const char *path = host == NULL ? url : host + 3 + strcspn(host + 3, "/?#");
    for (const char *p = url; *p != '\0'; p++) {
        const unsigned char byte = (unsigned char)*p;
        CS_TRY(p >= path && (byte == ' ' || byte >= 0x80) ? cs_buf_addf(out, NULL, "%%%02X", byte)
                                                          : cs_buf_add(out, p, 1, NULL));
    }
    return cs_buf_cstr(out) != NULL ? CS_OK : CS_LIMIT;
}

enum cs_rc cs_target_read(const char *url, bool allow_plain, struct cs_target *out,
                          struct cs_err *err)
{
    CS_CLEANUP(text_freep) char *scheme = NULL;
    CS_CLEANUP(text_freep) char *host = NULL;
    CS_CLEANUP(text_freep) char *port = NULL;
    CS_AUTO_BUF escaped = CS_BUF_INIT(MAX_URL + 1);
    *out = (struct cs_target){.url = curl_url()};
    if (out->url == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    if (escape(url, &escaped) != CS_OK)
        return cs_err_code(err, CS_INVALID, "retrieval.url",
                           "the address is longer than %d bytes: use a shorter one", MAX_URL);
    const CURLUcode read =
        curl_url_set(out->url, CURLUPART_URL, cs_buf_cstr(&escaped), CURLU_NON_SUPPORT_SCHEME);
    if (read != CURLUE_OK || curl_url_get(out->url, CURLUPART_SCHEME, &scheme, 0) != CURLUE_OK)
        return cs_err_code(err, CS_INVALID, "retrieval.url",
                           "the address is no URL (%s): write https://host/path",
                           curl_url_strerror(read));
    out->plain = !cs_str_eq_nocase(scheme, "https");
    if (CS_GUARD("retrieval-https") && out->plain &&
        !(allow_plain && cs_str_eq_nocase(scheme, "http")))
        return cs_err_code(err, CS_INVALID, "retrieval.url",
                           "the address begins with %.20s:, and files are fetched from https:// "
                           "alone",
                           scheme);
    if (curl_url_get(out->url, CURLUPART_HOST, &host, 0) != CURLUE_OK ||
        curl_url_get(out->url, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) != CURLUE_OK ||
        cs_strf(out->host, sizeof(out->host), NULL, "%s:%s", host, port) != CS_OK ||
        !cs_utf8_valid(host, strlen(host)))
        return cs_err_code(err, CS_INVALID, "retrieval.url",
                           "the address names no host: write https://host/path");
    return CS_OK;
}

void cs_target_done(struct cs_target *t)
{
    curl_url_cleanup(t->url);
    t->url = NULL;
}

/* Checks the token syntax of RFC 9110, section 5.6.2. */
static bool is_token(const char *name)
{
    size_t n = 0;
    while (isalnum((unsigned char)name[n]) ||
           (name[n] != '\0' && strchr("!#$%&'*+-.^_`|~", name[n]) != NULL))
        n++;
    return n > 0 && n <= MAX_NAME && name[n] == '\0';
}

/* Callers may not set these headers, because they select the server or control message framing. */
static bool is_reserved(const char *name)
{
    static const char *const reserved[] = {"Host",    "Content-Length", "Transfer-Encoding",
                                           "Upgrade", "Connection",     "Expect"};
    for (size_t i = 0; i < sizeof(reserved) / sizeof(reserved[0]); i++) {
        if (cs_str_eq_nocase(name, reserved[i]))
            return true;
    }
    return false;
}

static bool has_control(const char *value)
{
    while (*value == '\t' || (*value != '\0' && !iscntrl((unsigned char)*value)))
        value++;
    return *value != '\0';
}

/* An invalid name is not quoted in the error, because it may be a whole header with its secret. */
static enum cs_rc check_header(const struct cs_retrieve_header *h, struct cs_err *err)
{
    if (!is_token(h->name))
        return cs_err_code(err, CS_INVALID, "retrieval.header",
                           "the name of a header is empty, longer than %d bytes, or has a blank, "
                           "a colon or the like: write it like Authorization",
                           MAX_NAME);
    if (is_reserved(h->name))
        return cs_err_code(err, CS_INVALID, "retrieval.header",
                           "the header %s cannot be chosen: leave it out", h->name);
    if (has_control(h->value))
        return cs_err_code(err, CS_INVALID, "retrieval.header",
                           "the value of the header %s has a line end or another control "
                           "character: take it out",
                           h->name);
    return CS_OK;
}

static enum cs_rc add_line(const struct cs_retrieve_header *h, struct curl_slist **lines,
                           struct cs_err *err)
{
    char line[MAX_NAME + MAX_VALUE + sizeof(": ")];
    if (CS_GUARD("retrieval-header"))
        CS_TRY(check_header(h, err));
    if (strlen(h->value) > MAX_VALUE)
        return cs_err_code(err, CS_INVALID, "retrieval.header",
                           "the value of the header %s is longer than %d bytes: shorten it",
                           h->name, MAX_VALUE);
    if (h->value[strspn(h->value, " \t")] == '\0') /* libcurl's syntax for an empty header */
        CS_TRY(cs_strf(line, sizeof(line), err, "%s;", h->name));
    else
        CS_TRY(cs_strf(line, sizeof(line), err, "%s: %s", h->name, h->value));
    struct curl_slist *grown = curl_slist_append(*lines, line);
    if (grown == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    *lines = grown;
    return CS_OK;
}

enum cs_rc cs_header_lines(const struct cs_retrieval *what, struct curl_slist **out,
                           struct cs_err *err)
{
    *out = NULL;
    if (what->n_headers > CS_RETRIEVE_HEADERS)
        return cs_err_code(err, CS_INVALID, "retrieval.header",
                           "there are %zu headers: send at most %d", what->n_headers,
                           CS_RETRIEVE_HEADERS);
    for (size_t i = 0; i < what->n_headers; i++)
        CS_TRY(add_line(&what->headers[i], out, err));
    return CS_OK;
}

void cs_header_lines_freep(struct curl_slist **lines)
{
    curl_slist_free_all(*lines);
    *lines = NULL;
}
