/* Defines the ids that bench-fill writes, so that other benchmarks can query them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

#include <stdio.h>

/* Policies are numbered by their share of the requests; 0 has the most. The rare policy and the
 * rare user each have about 20 requests per million. */
enum {
    FILL_POLICIES = 200,
    FILL_POLICIES_OF_PROJECT = 4,
    FILL_RARE_POLICY = FILL_POLICIES,
    FILL_RARE_USER = FILL_POLICIES
};

/* Writes the id of entity number 'n'. 'kind' is 'o' for the organization, 'p' for a project, 's'
 * for a signing policy or 'u' for a user. */
static inline void fill_id(char kind, unsigned n, char out[CS_UUID_TEXT])
{
    snprintf(out, CS_UUID_TEXT, "%08x-0000-8000-8000-%012x", (unsigned)kind, n);
}
