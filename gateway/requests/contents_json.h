/* Renders an artifact's contents as JSON: file counts per group, and pages of files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"
#include "summary/summary.h"

#include <jansson.h>

/* The files that the client requested with group, change, q and page, in the query string or the
 * JSON body. */
struct contents_filter {
    bool some; /* a filter or page was given; otherwise the overview is wanted */
    struct cs_summary_query files;
};
/* Parses the filter. If it is invalid, answers 400 and returns false. */
bool contents_json_read_filter(struct call *c, struct contents_filter *out);
/* Adds the contents to 'j'. With a filter, "items" is a page of matching files and "found" is
 * their total. Without one, "items" has the artifact and its most relevant files, and "inside"
 * summarizes the groups if the artifact contains files. */
enum cs_rc contents_json_add(struct call *c, json_t *j, const struct cs_summary *s,
                             const struct contents_filter *w, struct cs_err *err) CS_MUST_CHECK;
