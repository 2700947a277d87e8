/* Polls for conditions that administrators should know about.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Runs the polling thread. 'arg' is the notifier. */
void *alert_poller_run(void *arg);
