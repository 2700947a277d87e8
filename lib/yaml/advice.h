/* Turns YAML mistakes into messages that explain how to fix them. Internal to lib/yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "yaml/reader.h"

#include <yaml.h>

/* Reports the syntax error at which the parser stopped. 'text' is the parser's input. */
void advice_syntax(const yaml_parser_t *p, struct cs_bytes text, struct cs_yaml_problems *problems);
/* Reports typographic quotes or unusual spaces that YAML treats as part of the unquoted scalar
 * 'at'. */
void advice_typography(const struct cs_yaml *at, struct cs_yaml_problems *problems);
