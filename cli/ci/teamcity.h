/* Reads the parameters of a TeamCity build. Most of them are not environment variables, but are
 * stored in two Java properties files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The loaded parameters. */
struct teamcity {
    struct cs_buf text; /* the contents of both files */
};

/* Reads the build properties file 'path' (TEAMCITY_BUILD_PROPERTIES_FILE, may be NULL) and the
 * configuration properties file that it names. An unreadable file is treated as empty. */
void teamcity_init(struct teamcity *t, const char *path);
/* Frees the loaded parameters. */
void teamcity_done(struct teamcity *t);

/* Writes a parameter's value as UTF-8. A name that ends in * matches by prefix, and the match
 * must be unique. Returns false if the value is missing, empty or too long. */
bool teamcity_get(const struct teamcity *t, const char *name, char *out, size_t size);
