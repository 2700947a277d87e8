/* Sends the mails that are due.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Runs the mail thread until the notifier stops. 'arg' is the notifier. */
void *sender_run(void *arg);
