/* Splits file names into search terms. For example, "HelloSetup-3.2.exe" is found by "hello",
 * "setup", "hellosetup" and "exe". Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

enum {
    SEARCH_TERM_SIZE = 65,
    SEARCH_TERMS_MAX = 32
}; /* bytes per term with its NUL; terms per name */

/* Stores the terms of 'text' in order and returns their number. Terms beyond the limit are
 * dropped. If 'parts' is nonzero, "HelloSetup" also yields "Setup". */
size_t search_terms_split(const char *text, int parts,
                          char out[SEARCH_TERMS_MAX][SEARCH_TERM_SIZE]);

/* Returns whether two file names differ only in digits, punctuation and ASCII case, like
 * "HelloSetup-3.2.0.exe" and "hello-setup_3.10.exe". */
bool search_terms_same_product(const char *a, const char *b);
