/* Compares different spellings of a Git repository's address. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* Returns whether 'written', from a project's settings, names the repository whose web page is
 * 'url'. It accepts https://HOST/OWNER/NAME, git@HOST:OWNER/NAME, ssh://git@HOST/OWNER/NAME,
 * HOST/OWNER/NAME and OWNER/NAME. Case, ".git" and a trailing slash are ignored. So is the port,
 * because SSH uses a different one. */
bool repository_same(const char *written, const char *url);
