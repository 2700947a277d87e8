/* Selects the format of the lines that log.h writes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* Selects the format 'name' for the whole process, and returns false if there is no such format:
 *   text     TIME LEVEL DAEMON event=NAME key=value ... (the default)
 *   json     one JSON object per line, with the members time, level, daemon and event first
 *   journal  like text, with a syslog priority such as <4> in place of the time */
bool cs_log_format_set(const char *name);

/* Returns the name of the current format, for passing it on to a child process. */
const char *cs_log_format_name(void);
