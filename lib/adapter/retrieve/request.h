/* What one GET is made of: an address and headers that were checked. For retrieve.c alone.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/retrieve/retrieve.h"

#include <curl/curl.h>

struct cs_target {
    CURLU *url;
    bool plain;
    char host[CS_RETRIEVE_HOST]; /* "name:port"; with 'plain' it is the origin */
};

/* CS_INVALID "retrieval.url". Whatever it returns, *out is the caller's to be done with. */
enum cs_rc cs_target_read(const char *url, bool allow_plain, struct cs_target *out,
                          struct cs_err *err) CS_MUST_CHECK;
void cs_target_done(struct cs_target *t);

/* CS_INVALID "retrieval.header". Whatever it returns, *out is the caller's to free. */
enum cs_rc cs_header_lines(const struct cs_retrieval *what, struct curl_slist **out,
                           struct cs_err *err) CS_MUST_CHECK;
void cs_header_lines_freep(struct curl_slist **lines);
