/* Deletes stored files that belong to no signing request. DESIGN.md, "Orphaned files", has the
 * rule.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* Runs one sweep and returns the number of files deleted. It keeps files whose status is unknown
 * because Kafka or MariaDB is unavailable or the scheduler lags. */
int orphan_sweep_once(struct gateway *g);
