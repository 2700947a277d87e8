/* Looks up the signer pools in the option topics.pools; see pools.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pools.h"

#include <string.h>

struct cs_bytes pool_next(const char **rest)
{
    const char *name = *rest + strspn(*rest, ", ");
    const size_t n = strcspn(name, ", ");
    *rest = name + n;
    return cs_bytes(name, n);
}

bool pool_exists(const struct gateway *g, const char *name)
{
    const char *rest = cs_option_text(g->options, "topics.pools");
    for (struct cs_bytes pool = pool_next(&rest); pool.len > 0; pool = pool_next(&rest)) {
        if (cs_bytes_eq(pool, cs_bytes_str(name)))
            return true;
    }
    return false;
}
