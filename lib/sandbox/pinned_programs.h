/* Keeps helper programs open, so that a running daemon still starts its own version of them after a
 * package upgrade has replaced the files. The functions are thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Opens the program at 'path' for the life of the process. A second call with the same path does
 * nothing. The function ignores NULL, a program that it cannot open, and a program outside
 * libexec/countersign, which no package replaces. Those are later started by their path. */
void cs_program_pin(const char *path);

/* Returns the descriptor of the program that was pinned at 'path' if another file has that path
 * now. Otherwise returns -1. The caller must not close the descriptor. */
int cs_program_replaced(const char *path);
