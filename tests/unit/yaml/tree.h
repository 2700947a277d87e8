/* Prints a YAML tree as one line of JSON, for tests.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "yaml/reader.h"

/* Appends the tree to 'out'. Scalars are printed as strings ("1"), and CS_YAML_NOTHING as null. */
void tree_print(const struct cs_yaml *n, struct cs_buf *out);
