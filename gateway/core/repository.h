/* Whether two spellings mean one repository. Pure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* 'written': as people put it into a project: https://HOST/OWNER/NAME, git@HOST:OWNER/NAME,
 * ssh://git@HOST/OWNER/NAME, HOST/OWNER/NAME or OWNER/NAME alone, with or without ".git" and a last
 * slash, capitals alike. 'url': its page, as the host itself says it. Ports are not compared: SSH
 * has another one. */
bool repository_same(const char *written, const char *url);
