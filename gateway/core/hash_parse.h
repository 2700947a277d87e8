/* Parses the hashes that clients submit for signing, and diagnoses common encoding mistakes.
 * Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stddef.h>
#include <stdint.h>

enum { HASH_PARSE_MAX = 64 };

/* Returns the length in bytes of the hash algorithm with this OID, or 0 if it is not supported. */
size_t hash_parse_length(const char *oid);
/* Decodes base64 'text' into 'out' and stores the size in *n. 'length' is the required size; 0
 * accepts SHA-256, SHA-384 and SHA-512. Returns CS_INVALID "hash.form" or "hash.length" with a
 * message that explains the mistake and its fix. */
enum cs_rc hash_parse(const char *text, size_t length, uint8_t out[HASH_PARSE_MAX], size_t *n,
                      struct cs_err *err) CS_MUST_CHECK;
