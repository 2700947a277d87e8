/* Finds common.yaml, which holds the options that several programs share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <limits.h>
#include <stdbool.h>

/* Returns the directory of the installation's configuration files: the value of
 * COUNTERSIGN_CONFIG_DIRECTORY, or else /etc/countersign. Call it before any thread starts. */
const char *cs_config_directory(void);

/* Writes the path of the common file to 'out', or "" if there is none. It is the file that
 * COUNTERSIGN_COMMON_CONFIG names, or else common.yaml beside the file 'config', or else, if
 * 'config' is NULL, common.yaml in cs_config_directory(). Returns CS_DENIED for a file that was
 * not named and belongs to neither root, this user, nor the owner of 'config'. Call it before any
 * thread starts. */
enum cs_rc cs_common_file_find(const char *config, char out[PATH_MAX],
                               struct cs_err *err) CS_MUST_CHECK;

/* Returns whether any Countersign program has the option 'name'. Otherwise it sets *nearest to the
 * name of a similar option, or to NULL. */
bool cs_option_exists_anywhere(const char *name, const char **nearest);
