/* Generates the secrets of API tokens. A secret is "cst_" plus 48 characters, so that secret
 * scanners can find it. It ends with a checksum, which distinguishes a mistyped token from an
 * unknown one. Tokens of the first version have 43 characters and no checksum.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The buffer size for a secret, with its prefix and the terminating NUL. */
enum { CS_API_TOKEN_TEXT = 4 + 48 + 1 };

/* Writes a new random secret to 'out'. Returns false if out of memory. */
bool cs_api_token_generate(char out[CS_API_TOKEN_TEXT]);
/* Returns true if 'text' starts with "cst_" but has a wrong length or checksum. */
bool cs_api_token_is_mistyped(const char *text);
