/* Describes what an artifact contains, what will be signed and with which certificate. It
 * compares the artifact with the previous release, so that approvers see what changed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "contents_json.h"
#include "requests.h"

/* Adds these members to 'j': "items" (empty until the artifact is inspected), "inside",
 * "certificate" (the request's certificate) and "lastSigned". The last is the previous release of
 * the same product, which is the same for every reader. It is omitted if 'reader' is NULL or may
 * not view it. On failure it answers the call and returns false. */
bool contents_add_json(struct call *c, json_t *j, const struct found_request *f,
                       const Cs__Config__User *reader, const struct contents_filter *w);
