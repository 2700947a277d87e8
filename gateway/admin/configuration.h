/* Parses configuration changes in their JSON format.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "changes.h"

/* Parses changes in the JSON format of the CLI and of drafts into 'ch', at most CHANGES_MAX of
 * each kind. Problems are added to ch->errors. */
void configuration_read(struct call *c, const json_t *body, struct changes *ch);
