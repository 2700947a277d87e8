/* Generates docs/reference/permissions.md from the table that the gateway enforces.
 * SPDX-License-Identifier: Apache-2.0 */
#include "admin/change_permissions.h"
#include "core/authorize.h"

#include <stdio.h>

void permissions_print(void)
{
    puts(
        "# Who may do what\n\nPrinted by the gateway (`docs/generate`) from the table that it goes "
        "by, "
        "for sessions and API tokens alike. Roles are given in "
        "[organization.yaml](../how-to/admin/organization.md) or "
        "with `countersign users roles`; readers, configurators, approvers and submitters stand in "
        "projects and signing policies.\n\n| | Who |\n| --- | --- |");
    for (int a = 0; a < ACTIONS; a++) {
        const char *whom = NULL;
        printf("| %s | ", authorize_says((enum action)a));
        for (size_t i = 0; (whom = authorize_whom((enum action)a, i)) != NULL; i++)
            printf("%s%s", i == 0 ? "" : ", ", whom);
        printf("%s |\n", authorize_people_only((enum action)a) ? "; never a CI user" : "");
    }
    puts("\n- What belongs to another organisation does not exist for anybody.\n"
         "- Nobody gives himself a role, or a place in a project or a signing policy. A global "
         "administrator can do everything already; what he must not do alone is held by the floors "
         "of "
         "keys ([security.md](../explanation/security.md)).\n"
         "- Everybody looks after their own password, sessions and API tokens, and after the "
         "tokens of "
         "the build servers that they answer for. Nobody decides on a request of their own.");
}
