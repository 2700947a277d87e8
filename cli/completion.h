/* Implements shell completion. A small script for each shell asks this program for candidates.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Handles `countersign --complete WORD...`. argv holds the words after the program's name; the
 * last is the partial word, which may be empty. Prints "candidate<TAB>description" for each
 * candidate, or ":files" if the shell should complete file names. */
void completion_print_candidates(int argc, char **argv);
