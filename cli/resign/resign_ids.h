/* Extracts signing request ids from plain lists, CSV and JSON.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <jansson.h>

/* Adds each id once, in order, to the object 'ids' (id -> true). 'text' is one of these: ids
 * separated by whitespace or commas, where '#' starts a comment; the CSV or JSON of `audit
 * list`, even if saved from a spreadsheet; or the JSON of `requests`. Returns CS_INVALID (a
 * usage error) with the line and text of an invalid id. */
enum cs_rc resign_ids_read(struct cs_bytes text, json_t *ids, struct cs_err *err) CS_MUST_CHECK;
