/* Converts a file to UTF-8 and rejects characters that YAML does not allow. Internal to lib/yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "yaml/reader.h"

/* Appends the file to 'out' as UTF-8, without a byte order mark. For bad input, reports to
 * 'problems' what the bytes appear to be and returns CS_INVALID. May also return CS_LIMIT or
 * CS_NOMEM. */
enum cs_rc encoding_read(struct cs_bytes file, struct cs_buf *out,
                         struct cs_yaml_problems *problems) CS_MUST_CHECK;

/* Decodes the code point at 's', where n >= 1 bytes remain. Returns its length, or 0 if it is not
 * valid UTF-8. */
size_t encoding_point(const uint8_t *s, size_t n, uint32_t *point);
/* Returns a description, such as "a no-break space", of an invisible character or a space that YAML
 * does not treat as whitespace. Returns NULL for any other character. */
const char *encoding_unusual_space(uint32_t point);
