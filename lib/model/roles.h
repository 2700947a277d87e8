/* Names the organization-wide user roles, as opposed to roles in a project or signing policy.
 * gateway/core/authorize.c defines what each role may do.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>
#include <stddef.h>

#define CS_GLOBAL_ADMINISTRATOR "global-administrator"
#define CS_CERTIFICATE_ADMINISTRATOR "certificate-administrator"
#define CS_USER_ADMINISTRATOR "user-administrator"
#define CS_PROJECT_ADMINISTRATOR "project-administrator"
#define CS_GLOBAL_READER "global-reader"
#define CS_OPERATOR "operator"

/* Returns the name of the i-th role, or NULL past the last one. */
const char *cs_user_role(size_t i);
/* Returns whether 'name' is one of the roles. */
bool cs_user_role_known(const char *name);
