/* The HTTP client behind every outgoing request. A client sends one request at a time and keeps its
 * connections open for the next one. Only one thread may use a client at a time.
 *
 * The client neither retries nor follows redirects. A caller that accepts redirects validates the
 * target from cs_curl_redirect_url and sends a new request.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/curl/failure.h"
#include "adapter/curl/settings.h"
#include "base/buf.h"

struct cs_curl_client;

/* One request header. It is omitted if 'value' is NULL. The client does not validate either string,
 * so a caller must reject control characters in untrusted input. */
struct cs_curl_header {
    const char *name;
    const char *value;
};

/* One part of a multipart/form-data body: the text 'value', or else the file at 'path'. */
struct cs_curl_part {
    const char *name;
    const char *value;
    const char *path;
    const char *file_name; /* NULL: the last component of 'path' */
};

/* The bytes transferred so far. A total is 0 while it is unknown. */
struct cs_curl_progress {
    int64_t sent;
    int64_t send_total;
    int64_t received;
    int64_t receive_total;
};

/* Receives the next piece of the response body, whatever the status is. It may read the status and
 * the headers from 'client'. Returns false to abort the transfer. */
typedef bool cs_curl_sink(void *ctx, const struct cs_curl_client *client, struct cs_bytes piece);
/* Copies exactly 'n' bytes of the request body, beginning at 'offset', to 'out'. The same bytes may
 * be requested again. Returns false to abort the transfer. */
typedef bool cs_curl_source(void *ctx, uint64_t offset, void *out, size_t n);
/* Is called as data moves, and at least once a second. Returns false to abort the transfer. */
typedef bool cs_curl_on_progress(void *ctx, const struct cs_curl_progress *progress);

/* One request. Only 'url' is required. */
struct cs_curl_request {
    const char *url;
    struct cs_curl_settings settings;

    const char *method;               /* NULL: GET */
    struct cs_bytes body;             /* sent with any method other than GET and HEAD */
    const struct cs_curl_part *parts; /* if set, the request is a POST of these parts instead */
    size_t n_parts;
    cs_curl_source *source; /* if set, it supplies a body of 'source_size' bytes instead */
    uint64_t source_size;

    const struct cs_curl_header *headers; /* the client wipes its copy after the request */
    size_t n_headers;
    bool send_blank_headers; /* otherwise a header with a blank value is omitted */
    const char *user_agent;  /* NULL: none */
    const char *bearer;      /* token for the Authorization header */
    const char *user;        /* with 'password', for HTTP Basic authentication */
    const char *password;
    bool accept_gzip; /* the size limit then applies to the decompressed body */
    bool http1_only;
    size_t piece_bytes; /* size of the receive buffer; 0: libcurl's default */

    /* The body goes to 'sink' if that is set. Otherwise it replaces the contents of 'response',
     * whose maximum is the size limit. Without either, the body is discarded. */
    struct cs_buf *response;
    cs_curl_sink *sink;
    cs_curl_on_progress *on_progress;
    void *ctx; /* passed to 'source', 'sink' and 'on_progress' */
};

/* Returns a new client, or NULL if out of memory. */
struct cs_curl_client *cs_curl_client_new(void);
/* Aborts the client's request, closes its connections and frees it. 'client' may be NULL. */
void cs_curl_client_free(struct cs_curl_client *client);
/* Frees *client and sets it to NULL, for CS_AUTO. */
void cs_curl_client_freep(struct cs_curl_client **client);

/* Sends 'request', waits for the response and fills *result. Returns true if the whole response
 * arrived, whatever its status is. */
bool cs_curl_send(struct cs_curl_client *client, const struct cs_curl_request *request,
                  struct cs_curl_result *result);
/* Works like cs_curl_send, on a new connection that is closed afterward. */
bool cs_curl_send_once(const struct cs_curl_request *request, struct cs_curl_result *result);

/* The following functions describe the current or last response. Their strings are untrusted, and
 * stay valid until the client's next request. */

/* Returns the HTTP status, or 0 if none has arrived. */
long cs_curl_status(const struct cs_curl_client *client);
/* Returns the beginning of the status line, such as "HTTP/1.1 200 OK\r\n", or "". */
const char *cs_curl_status_line(const struct cs_curl_client *client);
/* Returns the value of the first header called 'name', or "" if there is none. */
const char *cs_curl_response_header(const struct cs_curl_client *client, const char *name);
/* Returns the announced size of the body, or -1 if it is unknown. */
int64_t cs_curl_content_length(const struct cs_curl_client *client);
/* Returns the absolute URL to which the response redirects, or NULL. */
const char *cs_curl_redirect_url(const struct cs_curl_client *client);
