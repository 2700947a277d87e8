/* Holds the list of user roles; see roles.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "model/roles.h"

#include <string.h>

static const char *const roles[] = {CS_GLOBAL_ADMINISTRATOR, CS_CERTIFICATE_ADMINISTRATOR,
                                    CS_USER_ADMINISTRATOR,   CS_PROJECT_ADMINISTRATOR,
                                    CS_GLOBAL_READER,        CS_OPERATOR};

const char *cs_user_role(size_t i)
{
    return i < sizeof(roles) / sizeof(roles[0]) ? roles[i] : NULL;
}

bool cs_user_role_known(const char *name)
{
    for (size_t i = 0; cs_user_role(i) != NULL; i++) {
        if (strcmp(roles[i], name) == 0)
            return true;
    }
    return false;
}
