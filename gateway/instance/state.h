/* Defines the gateway's state for first-run links and registration links.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The members of struct gateway that belong to instance/. */
struct gateway_instance {
    struct cs_periodic *links_thread; /* runs signup_links_tick */
    bool first_run_checked;           /* only that thread uses it */
};
