/* Completion for shells: a small script for each, which asks this program.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* countersign --complete WORD...: what stands behind the program's name, the last one as far as it
 * is typed (it may be empty). Prints "candidate<TAB>meaning" for each candidate, or ":files". */
void completion_answer(int argc, char **argv);
