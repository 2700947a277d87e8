/* Folds the case of characters independently of the locale, to compare file names the way Windows
 * and macOS do.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

/* Returns the lowercase form of a Latin, Greek, Cyrillic, Armenian or fullwidth letter, and any
 * other code point unchanged. The result never needs more UTF-8 bytes than 'c'. */
uint32_t cs_casefold(uint32_t c);

/* The offset that cs_casefold_next() adds to a byte that is not valid UTF-8. The sum lies outside
 * Unicode, so it matches only the same byte. */
#define CS_CASEFOLD_BYTE 0x110000U
/* Returns the folded character at *s, which must be before 'end', and advances *s past it. A
 * backslash becomes '/'. A letter and its combining marks become one precomposed character, because
 * macOS decomposes them in file names. A folded character never needs more UTF-8 bytes than it
 * consumed. */
uint32_t cs_casefold_next(const char **s, const char *end);
