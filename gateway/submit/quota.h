/* Applies the limits that an organization sets for itself, within those of the installation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Returns the maximum size of an artifact in bytes. */
uint64_t quota_max_file_size(const struct call *c);
/* Returns the retention time for artifacts whose signing policy sets none. */
int64_t quota_retention_ms(const struct call *c);
/* Checks that the organization may submit one more request. Returns CS_DENIED
 * "organization.requests" if it reached its limit for the last 24 hours; the detail retry_s
 * holds the time to wait. If 'db' is NULL, the limit is not enforced. */
enum cs_rc quota_check_daily(const struct call *c, struct cs_db *db,
                             struct cs_err *err) CS_MUST_CHECK;
/* Returns whether the organization has a daily request limit. */
bool quota_has_daily_limit(const struct call *c);
