/* Compares an account's privileges with deploy/sql/grants.sql. It performs no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

struct cs_grants {
    const char *required; /* the contents of grants.sql */
    const char *role;     /* the role whose privileges are required: "countersign_gateway" */
    const char *granted;  /* the result of SHOW GRANTS, one row per line */
    const char *database;
};

/* Appends each required privilege that the account lacks to 'missing', as "UPDATE (is_head) on
 * config_revisions", separated by commas. A privilege on the table, the database or the server
 * covers those below it. Returns the number of required privileges. The list ends early if
 * 'missing' is full. */
size_t cs_grants_compare(const struct cs_grants *grants, struct cs_buf *missing);
