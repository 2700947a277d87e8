/* Formats entity definitions as text: single fields for showing differences, and a whole
 * organization as organization.yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "config/fields.h"
#include "config/organization.h"

/* Returns the value of field 'f' in 'definition' as organization.yaml would have it, with list
 * items separated by commas. Returns "" for an unset field, or NULL if out of memory. The result
 * points into 'a' or into the definition. */
const char *cs_field_format(const struct cs_field *f, const void *definition, struct cs_arena *a);

/* The buffer size for a formatted duration or size. */
enum { CS_FIELD_SHORT = 24 };

/* Formats a duration as a user would type it, such as "24h". */
void cs_duration_format(int64_t seconds, char out[CS_FIELD_SHORT]);

/* Formats a size as a user would type it, such as "500M". */
void cs_size_format(int64_t bytes, char out[CS_FIELD_SHORT]);

/* Appends 'o' to *out as YAML, from which cs_organization_parse reads the same definitions.
 * Returns CS_UNSUPPORTED if a value other than XML contains "${", which would be read as a
 * variable. */
enum cs_rc cs_organization_write(const struct cs_organization *o, struct cs_buf *out,
                                 struct cs_err *err) CS_MUST_CHECK;
