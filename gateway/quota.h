/* What an organisation limits for itself, within what the installation allows.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Bytes that a submitted file may have. */
uint64_t quota_file(const struct call *c);
/* How long files are kept where their signing policy says nothing. */
int64_t quota_kept_ms(const struct call *c);
/* One more request now: CS_DENIED "organization.requests" when a day has had its number; the detail
 * retry_s says when there is room again. Without a database (NULL) nobody counts. */
enum cs_rc quota_today(const struct call *c, struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;
/* Whether the organisation has such a limit at all. */
bool quota_counts(const struct call *c);
