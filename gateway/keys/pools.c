/* Looks up signer pools in the option topics.pools; see pools.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pools.h"

#include <string.h>

bool pool_exists(const struct gateway *g, const char *name)
{
    const char *p = cs_option_text(g->options, "topics.pools");
    while (*p != '\0') {
        p += strspn(p, ", ");
        const size_t n = strcspn(p, ", ");
        if (n > 0 && strlen(name) == n && strncmp(p, name, n) == 0)
            return true;
        p += n;
    }
    return false;
}
