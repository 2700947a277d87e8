/* Holds the options of one configuration file, such as gateway.yaml, and reads and writes them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "context.h"

enum { SETTINGS_MAX = 200 };

/* The beginning of every configuration file that setup writes. */
#define SETTINGS_HEADER "# countersign setup generates and replaces this file."

/* Options in the order in which they were set. All strings are borrowed. */
struct settings {
    struct {
        const char *name;
        const char *value;
    } items[SETTINGS_MAX];
    size_t n;
    bool overflow; /* an option was dropped; settings_format then fails */
};

/* Sets or replaces an option. A NULL value removes it. */
void settings_set(struct settings *settings, const char *name, const char *value);
/* Returns an option's value, or "" if it is not set. */
const char *settings_get(const struct settings *settings, const char *name);
/* Appends one YAML line for each option, indented by 'indent' spaces. */
enum cs_rc settings_format(const struct settings *settings, int indent, struct cs_buf *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Reads a role's file, and before it the common.yaml in the same directory if there is one. */
enum cs_rc settings_load(struct setup *s, const char *path, struct settings *out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Replaces the directory 'from' with 'to' in every value that is a path in or below 'from'. */
void settings_relocate(struct setup *s, struct settings *settings, const char *from,
                       const char *to);
/* Adapts the paths below /usr/share/countersign to the prefix under which this program runs. */
void settings_use_own_prefix(struct setup *s, struct settings *settings);
/* Adds the options of one file to *out, replacing those of the same name. */
enum cs_rc settings_read(struct setup *s, const char *path, struct settings *out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Returns the text of a configuration file with these options in the arena. */
enum cs_rc settings_file(struct setup *s, const struct settings *settings, struct cs_bytes *out,
                         struct cs_err *err) CS_MUST_CHECK;
