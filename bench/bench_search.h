/* Declares the part of bench-lists that measures the dashboard and text search.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

/* Indexes the requests that bench-fill wrote, and times each query in alternation with a plain
 * list page. It prints the JSON members "index_s" and "dashboard_and_search". 'policies' has the
 * ids of at least FILL_POLICIES signing policies. */
enum cs_rc bench_search_run(struct cs_db *db, const char *const *policies,
                            struct cs_err *err) CS_MUST_CHECK;
