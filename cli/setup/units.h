/* Enables, starts and restarts the daemons' systemd units, and waits until they are ready. The
 * functions do nothing to the units if setup->systemctl is NULL.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "roles.h"

/* Records that a role's daemon runs with outdated files. The record outlasts an interrupted
 * command, and ends with the daemon's restart or with a reboot. */
enum cs_rc units_mark_outdated(struct setup *s, const struct role *role,
                               struct cs_err *err) CS_MUST_CHECK;
/* Enables the roles' units at boot, starts the stopped ones and restarts the outdated ones. If
 * 'wait' is true, it then waits until all are ready. */
enum cs_rc units_start(struct setup *s, const struct roles *roles, bool wait,
                       struct cs_err *err) CS_MUST_CHECK;
/* Restarts the roles' units one after the other. A daemon that was ready before must be ready
 * again before the next one restarts. In the end, all must be ready. */
enum cs_rc units_restart(struct setup *s, const struct roles *roles,
                         struct cs_err *err) CS_MUST_CHECK;
