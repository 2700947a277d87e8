/* Pieces of documents that the status and the decision page share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "requests.h"

#include <jansson.h>
#include <stdio.h>
#include <strings.h>

json_t *status_origin(const Cs__Commands__RequestSubmitted *s);
json_t *status_parameters(const Cs__Commands__RequestSubmitted *s);
/* What an approval has to prove at least: "session+email-token". */
const char *status_assurance(const Cs__Config__SigningPolicy *p);
/* A request as the list shows it. */
json_t *status_row(struct call *c, const struct found_request *f);
