/* Classifies authentication factors by strength; see factors.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "model/factors.h"

#include <string.h>

bool cs_factors_strong(char *const *names, size_t n)
{
    static const char *const strong[] = {CS_FACTOR_TOTP, CS_FACTOR_RECOVERY, CS_FACTOR_IDENTITY,
                                         CS_FACTOR_PASSKEY};
    for (size_t i = 0; i < n; i++) {
        for (size_t k = 0; k < sizeof(strong) / sizeof(strong[0]); k++) {
            if (strcmp(names[i], strong[k]) == 0)
                return true;
        }
    }
    return false;
}
