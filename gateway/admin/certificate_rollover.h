/* Switches signing policies to a certificate's successor once its start date arrives.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdint.h>

/* Performs the rollovers that are due. A change that needs administrators' signatures becomes a
 * single draft. This is a periodic.h callback; it returns the milliseconds until the next call. */
int64_t certificate_rollover_tick(void *gateway);
