/* Calls the webhooks that are due.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Runs the webhook thread until the notifier stops. 'arg' is the notifier. */
void *hooks_run(void *arg);
