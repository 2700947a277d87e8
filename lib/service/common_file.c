/* Finds common.yaml and knows the names that it may contain; see common_file.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service/common_file.h"

#include "base/nearest.h"
#include "base/str.h"
#include "option_names.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

const char *cs_config_directory(void)
{
    const char *named = getenv("COUNTERSIGN_CONFIG_DIRECTORY"); /* NOLINT(concurrency-mt-unsafe) */
    return named != NULL && *named != '\0' ? named : "/etc/countersign";
}

/* In a directory such as /tmp, any user could put a common.yaml beside the configuration file. */
static bool has_trusted_owner(const struct stat *common, const char *config)
{
    struct stat own;
    return config == NULL || common->st_uid == 0 || common->st_uid == geteuid() ||
           (stat(config, &own) == 0 && own.st_uid == common->st_uid);
}

enum cs_rc cs_common_file_find(const char *config, char out[PATH_MAX], struct cs_err *err)
{
    struct stat st;
    const char *named = getenv("COUNTERSIGN_COMMON_CONFIG"); /* NOLINT(concurrency-mt-unsafe) */
    if (named != NULL)
        return cs_strf(out, PATH_MAX, err, "%s", named);
    if (config == NULL)
        CS_TRY(cs_strf(out, PATH_MAX, err, "%s/common.yaml", cs_config_directory()));
    else
        CS_TRY(cs_strf(out, PATH_MAX, err, "%.*scommon.yaml", (int)(cs_path_name(config) - config),
                       config));
    if (stat(out, &st) != 0)
        out[0] = '\0';
    else if (!has_trusted_owner(&st, config))
        return cs_err_set(err, CS_DENIED,
                          "%s belongs to another user (ID %u); change its owner, or name the "
                          "common file in COUNTERSIGN_COMMON_CONFIG (empty for none)",
                          out, (unsigned)st.st_uid);
    return CS_OK;
}

bool cs_option_exists_anywhere(const char *name, const char **nearest)
{
    struct cs_nearest near = {.typed = name};
    for (size_t i = 0; i < sizeof(option_names) / sizeof(option_names[0]); i++) {
        if (strcmp(option_names[i], name) == 0)
            return true;
        cs_nearest_try(&near, option_names[i]);
    }
    *nearest = near.name;
    return false;
}
