/* Declares the two halves of a request, which client.c and multi.c share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/curl/client.h"
#include "adapter/curl/handle.h"

struct cs_curl_client {
    struct cs_curl_handle handle;
    char status_line[160];
    /* The members below belong to the request in progress. */
    struct curl_slist *headers;
    curl_mime *form;
    struct cs_buf *response;
    cs_curl_source *source;
    uint64_t source_size;
    uint64_t source_offset;
    cs_curl_sink *sink;
    cs_curl_on_progress *on_progress;
    void *ctx;
};

/* Configures the handle of 'client' for 'request', as cs_curl_handle_configure does. The caller
 * starts the transfer only if the result is CURLE_OK, and calls cs_curl_finish in either case. */
CURLcode cs_curl_begin(struct cs_curl_client *client,
                       const struct cs_curl_request *request) CS_MUST_CHECK;
/* Fills *result for the transfer that ended with 'code', and frees the request's data. */
void cs_curl_finish(struct cs_curl_client *client, CURLcode code, struct cs_curl_result *result);
