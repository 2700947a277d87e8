/* Handles the records of cs.results.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Applies one signer's result that was read from the partition, in the batch's transaction. */
enum cs_rc results_apply(struct batch *b, const struct cs_event *e, int partition,
                         struct cs_err *err) CS_MUST_CHECK;
