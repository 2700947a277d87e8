/* Prepares texts and queries for substring search. The index stores the fragment that starts at
 * each character of a text, so every substring begins with a stored fragment or is the prefix of
 * one. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"
#include "base/uuid.h"

#include <stdbool.h>

enum {
    TEXT_FRAGMENT_BYTES = 6,
    TEXT_QUERY_BYTES = 255,
    TEXT_QUERY_TERMS = 16,
    TEXT_QUERY_PROBES = 8,
    TEXT_ID_PREFIX_MIN = 6
};

/* Converts Latin, Greek and Cyrillic letters to lower case, and control characters to spaces. It
 * works in place and keeps the length. */
void text_fold(char *text);

/* Finds the next fragment of the folded text at *position, and advances *position by one
 * character. A fragment ends before a space, or after TEXT_FRAGMENT_BYTES. Returns false at the
 * end of the text. */
bool text_next_fragment(const char **position, struct cs_bytes *out);

/* A parsed query. A request matches if its id starts with id_prefix, or if each term occurs in its
 * file name or description. The terms and probes point into 'folded', so do not copy the struct. */
struct text_query {
    char folded[TEXT_QUERY_BYTES + 1];
    struct cs_bytes terms[TEXT_QUERY_TERMS];
    size_t n_terms;
    struct cs_bytes probes[TEXT_QUERY_PROBES]; /* each is a prefix of a fragment of every match */
    size_t n_probes;
    char id_prefix[CS_UUID_TEXT]; /* "" unless the query could be the beginning of an id */
};

/* Splits 'text' at spaces and fills *out. Returns false if the text is not UTF-8, has no term, or
 * exceeds TEXT_QUERY_BYTES or TEXT_QUERY_TERMS. */
bool text_query_parse(const char *text, struct text_query *out);
