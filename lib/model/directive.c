/* Holds the table of signing directives; see directive.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "model/directive.h"

#include <stddef.h>
#include <string.h>

static const struct cs_directive_kind rows[] = {
    {"authenticode-verify", CS_DIRECTIVE_CHECKS, false},
    {"authenticode-sign", CS_DIRECTIVE_SIGNATURE, true},
    {"create-cms-signature", CS_DIRECTIVE_OUTPUT, true},
    {"create-raw-signature", CS_DIRECTIVE_OUTPUT, false},
    {"create-gpg-signature", CS_DIRECTIVE_OUTPUT, false},
};

const struct cs_directive_kind *cs_directive_find(const char *name)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (strcmp(rows[i].name, name) == 0)
            return &rows[i];
    }
    return NULL;
}
