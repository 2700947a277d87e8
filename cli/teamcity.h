/* The parameters of a TeamCity build: most are in two files of Java properties, and in no variable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

struct teamcity {
    struct cs_buf text; /* of both files */
};

/* Reads the file of TEAMCITY_BUILD_PROPERTIES_FILE (NULL: none) and the one that it names. One that
 * cannot be read has no parameters. */
void teamcity_init(struct teamcity *t, const char *path);
void teamcity_done(struct teamcity *t);

/* The value in UTF-8. A name that ends with * stands for the only one that begins so. false: there
 * is none, it is empty, or it does not fit. */
bool teamcity_get(const struct teamcity *t, const char *name, char *out, size_t size);
