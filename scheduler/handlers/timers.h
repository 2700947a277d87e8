/* Handles a request's deadlines and reminders, and changes of its policy or certificate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Does whatever is due for the request at the time of the batch. */
enum cs_rc timers_apply(struct batch *b, struct request *q, struct cs_err *err) CS_MUST_CHECK;
