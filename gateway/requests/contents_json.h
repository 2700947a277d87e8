/* Renders an artifact's contents as JSON: file counts per group, and pages of files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"
#include "summary/summary.h"

#include <jansson.h>

/* The files that the client requested with group, change, q and page, in the query string or the
 * JSON body. */
struct inside_wish {
    bool some; /* a filter or page was given; otherwise the overview is wanted */
    struct cs_survey_wish files;
};
/* Parses the filter. If it is invalid, answers 400 and returns false. */
bool inside_read(struct call *c, struct inside_wish *out);
/* Adds the contents to 'j'. With a filter, "items" is a page of matching files and "found" is
 * their total. Without one, "items" has the artifact and its most relevant files, and "inside"
 * summarizes the groups if the artifact contains files. */
enum cs_rc inside_put(struct call *c, json_t *j, const struct cs_survey *s,
                      const struct inside_wish *w, struct cs_err *err) CS_MUST_CHECK;
