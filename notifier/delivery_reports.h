/* Publishes the result of each delivery on cs.notices.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Runs the reporting thread until the notifier stops. 'arg' is the notifier. */
void *reports_run(void *arg);
