/* Finds the signing requests that `resign` selects, and checks whether each file can be signed
 * again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "resign_retry.h"

/* The selection: either filters or a set of request ids. */
struct resign_filter {
    const char *certificate; /* this and the next two are slugs; NULL matches all */
    const char *project;
    const char *policy;
    int64_t since_ms; /* range of signing times */
    int64_t until_ms;
    json_t *ids; /* borrowed set of ids (id -> true); NULL to use the filters */
};

/* Sets *rows to a new array of the selected requests in the format of GET /SigningRequests, most
 * recently signed first. An id that the caller may not read yields a row without a status. */
enum cs_rc resign_select_requests(struct resign_client *l, const struct resign_filter *f,
                                  json_t **rows, struct cs_err *err) CS_MUST_CHECK;

/* Queries the gateway about each planned item from resign_items. An item that was already
 * resubmitted gets its 'request'. An item is refused if its file was purged or if the new
 * certificate signed the original. */
enum cs_rc resign_check_items(struct resign_client *l, json_t *items,
                              struct cs_err *err) CS_MUST_CHECK;
