/* Translates requests into libcurl options and callbacks; see client.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/curl/client.h"

#include "adapter/curl/internal.h"
#include "base/mem.h"
#include "base/str.h"

#include <stdio.h>
#include <string.h>

struct cs_curl_client *cs_curl_client_new(void)
{
    CS_AUTO(cs_curl_client) client = cs_calloc(1, sizeof(*client));
    return client != NULL && cs_curl_handle_init(&client->handle) ? CS_STEAL(client) : NULL;
}

/* Headers may hold API tokens, so they are wiped. */
static void release_request(struct cs_curl_client *c)
{
    for (struct curl_slist *line = c->headers; line != NULL; line = line->next)
        explicit_bzero(line->data, strlen(line->data));
    curl_slist_free_all(CS_STEAL(c->headers));
    curl_mime_free(CS_STEAL(c->form));
    c->response = NULL;
    c->source = NULL;
    c->sink = NULL;
    c->on_progress = NULL;
    c->ctx = NULL;
}

void cs_curl_client_free(struct cs_curl_client *client)
{
    if (client == NULL)
        return;
    cs_curl_handle_done(&client->handle);
    release_request(client);
    cs_free(client);
}

void cs_curl_client_freep(struct cs_curl_client **client)
{
    cs_curl_client_free(*client);
    *client = NULL;
}

/* --- callbacks -------------------------------------------------------------------------------- */

static size_t receive_body(char *data, size_t size, size_t n, void *ctx)
{
    const struct cs_curl_client *c = ctx;
    const struct cs_bytes piece = cs_bytes(data, size * n);
    if (c->sink != NULL)
        return c->sink(c->ctx, c, piece) ? piece.len : 0;
    if (c->response != NULL && cs_buf_add(c->response, piece.ptr, piece.len, NULL) != CS_OK)
        return 0;
    return piece.len;
}

static size_t read_source(char *out, size_t size, size_t n, void *ctx)
{
    struct cs_curl_client *c = ctx;
    const uint64_t left = c->source_size - c->source_offset;
    const size_t len = left < size * n ? (size_t)left : size * n;
    if (len > 0 && !c->source(c->ctx, c->source_offset, out, len))
        return CURL_READFUNC_ABORT;
    c->source_offset += len;
    return len;
}

/* libcurl sends the body again if it finds that the server has closed a reused connection. */
static int seek_source(void *ctx, curl_off_t offset, int origin)
{
    struct cs_curl_client *c = ctx;
    if (origin != SEEK_SET || offset < 0 || (uint64_t)offset > c->source_size)
        return CURL_SEEKFUNC_FAIL;
    c->source_offset = (uint64_t)offset;
    return CURL_SEEKFUNC_OK;
}

static size_t receive_header(char *line, size_t size, size_t n, void *ctx)
{
    struct cs_curl_client *c = ctx;
    if (size * n > 5 && memcmp(line, "HTTP/", 5) == 0) {
        const size_t kept = cs_utf8_fit(line, size * n, sizeof(c->status_line) - 1);
        memcpy(c->status_line, line, kept);
        c->status_line[kept] = '\0';
    }
    return size * n;
}

static int report_progress(void *ctx, curl_off_t receive_total, curl_off_t received,
                           curl_off_t send_total, curl_off_t sent)
{
    const struct cs_curl_client *c = ctx;
    const struct cs_curl_progress progress = {.sent = sent,
                                              .send_total = send_total,
                                              .received = received,
                                              .receive_total = receive_total};
    return c->on_progress == NULL || c->on_progress(c->ctx, &progress) ? 0 : 1;
}

static void set_callbacks(struct cs_curl_client *c, const struct cs_curl_request *r)
{
    CURL *curl = c->handle.curl;
    c->response = r->response;
    c->sink = r->sink;
    c->on_progress = r->on_progress;
    c->ctx = r->ctx;
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive_body);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, c);
    curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, receive_header);
    curl_easy_setopt(curl, CURLOPT_HEADERDATA, c);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, report_progress);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, c);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, r->on_progress == NULL ? 1L : 0L);
}

/* --- the request ------------------------------------------------------------------------------ */

static bool add_header(struct cs_curl_client *c, const struct cs_curl_header *h, bool send_blank)
{
    const size_t size = strlen(h->name) + strlen(h->value) + sizeof(": ");
    CS_AUTO_STR line = cs_calloc(size, 1);
    if (line == NULL)
        return false;
    if (send_blank && h->value[strspn(h->value, " \t")] == '\0')
        snprintf(line, size, "%s;", h->name); /* libcurl's syntax for an empty header */
    else
        snprintf(line, size, "%s: %s", h->name, h->value);
    struct curl_slist *longer = curl_slist_append(c->headers, line);
    explicit_bzero(line, size);
    if (longer != NULL)
        c->headers = longer;
    return longer != NULL;
}

static CURLcode set_headers(struct cs_curl_client *c, const struct cs_curl_request *r)
{
    CURL *curl = c->handle.curl;
    for (size_t i = 0; i < r->n_headers; i++) {
        if (r->headers[i].value != NULL && !add_header(c, &r->headers[i], r->send_blank_headers))
            return CURLE_OUT_OF_MEMORY;
    }
    curl_easy_setopt(curl, CURLOPT_USERAGENT, r->user_agent);
    if (r->accept_gzip)
        curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "gzip, identity");
    if (r->bearer != NULL) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, r->bearer);
    }
    if (r->user != NULL) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BASIC);
        curl_easy_setopt(curl, CURLOPT_USERNAME, r->user);
        curl_easy_setopt(curl, CURLOPT_PASSWORD, r->password);
    }
    return curl_easy_setopt(curl, CURLOPT_HTTPHEADER, c->headers);
}

static CURLcode add_part(curl_mime *form, const struct cs_curl_part *p)
{
    curl_mimepart *part = curl_mime_addpart(form);
    if (part == NULL || curl_mime_name(part, p->name) != CURLE_OK)
        return CURLE_OUT_OF_MEMORY;
    if (p->path == NULL)
        return curl_mime_data(part, p->value, CURL_ZERO_TERMINATED);
    curl_mime_filedata(part, p->path); /* an unreadable file fails the transfer */
    if (p->file_name != NULL)
        curl_mime_filename(part, p->file_name);
    return curl_mime_type(part, "application/octet-stream");
}

static CURLcode set_form(struct cs_curl_client *c, const struct cs_curl_request *r)
{
    c->form = curl_mime_init(c->handle.curl);
    CURLcode code = c->form == NULL ? CURLE_OUT_OF_MEMORY : CURLE_OK;
    for (size_t i = 0; i < r->n_parts && code == CURLE_OK; i++)
        code = add_part(c->form, &r->parts[i]);
    return code == CURLE_OK ? curl_easy_setopt(c->handle.curl, CURLOPT_MIMEPOST, c->form) : code;
}

static CURLcode set_source(struct cs_curl_client *c, const struct cs_curl_request *r)
{
    CURL *curl = c->handle.curl;
    c->source = r->source;
    c->source_size = r->source_size;
    c->source_offset = 0;
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, (curl_off_t)r->source_size);
    curl_easy_setopt(curl, CURLOPT_UPLOAD_BUFFERSIZE, 256L * 1024);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, read_source);
    curl_easy_setopt(curl, CURLOPT_READDATA, c);
    curl_easy_setopt(curl, CURLOPT_SEEKFUNCTION, seek_source);
    curl_easy_setopt(curl, CURLOPT_SEEKDATA, c);
    return curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, r->method);
}

static CURLcode set_body(struct cs_curl_client *c, const struct cs_curl_request *r)
{
    CURL *curl = c->handle.curl;
    if (r->parts != NULL)
        return set_form(c, r);
    if (r->source != NULL)
        return set_source(c, r);
    if (r->method == NULL || strcmp(r->method, "GET") == 0)
        return CURLE_OK;
    if (strcmp(r->method, "HEAD") == 0)
        return curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
    if (strcmp(r->method, "POST") != 0)
        curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, r->method);
    /* The body is copied because a concurrent request outlives its caller's data. Given NULL,
     * libcurl would read the body from standard input. */
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)r->body.len);
    return curl_easy_setopt(curl, CURLOPT_COPYPOSTFIELDS,
                            r->body.len == 0 ? "" : (const char *)r->body.ptr);
}

CURLcode cs_curl_begin(struct cs_curl_client *client, const struct cs_curl_request *request)
{
    CURL *curl = client->handle.curl;
    client->status_line[0] = '\0';
    if (request->response != NULL)
        request->response->len = 0;
    CURLcode code = cs_curl_handle_configure(&client->handle, request->url, &request->settings);
    set_callbacks(client, request);
    if (request->http1_only)
        curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    if (request->piece_bytes > 0)
        curl_easy_setopt(curl, CURLOPT_BUFFERSIZE, (long)request->piece_bytes);
    if (code == CURLE_OK)
        code = set_headers(client, request);
    return code == CURLE_OK ? set_body(client, request) : code;
}

void cs_curl_finish(struct cs_curl_client *client, CURLcode code, struct cs_curl_result *result)
{
    cs_curl_handle_result(&client->handle, code, result);
    release_request(client);
}

bool cs_curl_send(struct cs_curl_client *client, const struct cs_curl_request *request,
                  struct cs_curl_result *result)
{
    CURLcode code = cs_curl_begin(client, request);
    if (code == CURLE_OK)
        code = cs_curl_handle_resolve(&client->handle);
    if (code == CURLE_OK)
        code = curl_easy_perform(client->handle.curl);
    cs_curl_finish(client, code, result);
    return result->failure == CS_CURL_COMPLETE;
}

bool cs_curl_send_once(const struct cs_curl_request *request, struct cs_curl_result *result)
{
    static const struct cs_curl_handle no_handle;
    CS_AUTO(cs_curl_client) client = cs_curl_client_new();
    if (client != NULL)
        return cs_curl_send(client, request, result);
    cs_curl_handle_result(&no_handle, CURLE_OUT_OF_MEMORY, result);
    return false;
}

/* --- the response ----------------------------------------------------------------------------- */

long cs_curl_status(const struct cs_curl_client *client)
{
    long status = 0;
    curl_easy_getinfo(client->handle.curl, CURLINFO_RESPONSE_CODE, &status);
    return status;
}

const char *cs_curl_status_line(const struct cs_curl_client *client)
{
    return client->status_line;
}

const char *cs_curl_response_header(const struct cs_curl_client *client, const char *name)
{
    struct curl_header *h = NULL;
    const CURLHcode code = curl_easy_header(client->handle.curl, name, 0, CURLH_HEADER, -1, &h);
    return code == CURLHE_OK ? h->value : "";
}

int64_t cs_curl_content_length(const struct cs_curl_client *client)
{
    curl_off_t length = -1;
    curl_easy_getinfo(client->handle.curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    return length;
}

const char *cs_curl_redirect_url(const struct cs_curl_client *client)
{
    const char *url = NULL;
    curl_easy_getinfo(client->handle.curl, CURLINFO_REDIRECT_URL, &url);
    return url;
}
