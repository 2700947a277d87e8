/* Validates the URL and the headers of one download. Only retrieve.c uses this header.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/retrieve/retrieve.h"

#include <curl/curl.h>

/* A parsed and validated URL. */
struct cs_target {
    CURLU *url;
    bool plain;
    char host[CS_RETRIEVE_HOST]; /* "name:port"; together with 'plain' (http), this is the origin */
};

/* Parses 'url', which must be https, or http if 'allow_plain' is set. Returns CS_INVALID
 * ("retrieval.url") if it is not acceptable. The caller calls cs_target_done on *out even after
 * an error. */
enum cs_rc cs_target_read(const char *url, bool allow_plain, struct cs_target *out,
                          struct cs_err *err) CS_MUST_CHECK;

/* Frees the parsed URL of 't'. */
void cs_target_done(struct cs_target *t);

/* Validates the headers of 'what' and converts them to a libcurl list. Returns CS_INVALID
 * ("retrieval.header") if they are not acceptable. The caller frees *out even after an error. */
enum cs_rc cs_header_lines(const struct cs_retrieval *what, struct curl_slist **out,
                           struct cs_err *err) CS_MUST_CHECK;

/* Frees *lines and sets it to NULL. */
void cs_header_lines_freep(struct curl_slist **lines);
