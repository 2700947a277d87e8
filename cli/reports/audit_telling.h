/* Defines the options that the audit reports share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

/* Selects the output format of a report, and how much of the log it reads. */
struct audit_telling {
    bool json;
    bool csv;            /* lists only */
    bool whole;          /* read the whole log, whatever its index says */
    struct json_t *file; /* the member "file" of the JSON of `audit show FILE`; otherwise NULL */
};
