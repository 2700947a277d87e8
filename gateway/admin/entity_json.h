/* Converts between JSON and entity definitions (the structs that organization.yaml is read
 * into), driven by the table in config/fields.h. JSON names use camel case: "approval-time"
 * becomes approvalTime.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config/build.h"
#include "gateway.h"

#include <jansson.h>

enum { ENTITY_NAME = 64 };
/* Writes the JSON name of a field to 'out'. */
void entity_name(const char *field, char out[ENTITY_NAME]);

/* Returns the definition 'words' as a new JSON object. Unset fields are omitted, except required
 * fields, lists and booleans. Secrets are always omitted. */
json_t *entity_json(struct call *c, const struct cs_kind *k, const void *words);

/* Reads the members of 'from' into the definition 'words'. If 'changes' is true, absent members
 * keep their values. On failure it answers 400 with all errors and returns false. */
bool entity_read(struct call *c, const struct cs_kind *k, const json_t *from, bool changes,
                 void *words);
/* Answers the call with the builder's error. 'at' points to the offending field in 'words', or
 * is NULL if the error concerns no single field. */
void entity_answer_error(struct call *c, const struct cs_kind *k, const void *words, const void *at,
                         const struct cs_err *err);

/* Finds the entity that the route names, or the organization if it names none. Answers 403 and
 * returns false if the entity does not exist or the caller may not see it. */
bool entity_find(struct call *c, struct view_entity *out);
/* Returns whether the caller may see 'e', which may be of any kind. */
bool entity_visible(struct call *c, const struct view_entity *e);
/* Returns the slug of the project that contains 'e', or NULL if it is in no project. */
const char *entity_project(struct call *c, const struct view_entity *e);
