/* Handles approvers' decisions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Checks an approval or a denial, and applies it to its request. */
enum cs_rc decisions_apply(struct batch *b, const struct cs_event *e,
                           struct cs_err *err) CS_MUST_CHECK;
/* A decision that the gateway refused at once: goes into the story, changes nothing. */
enum cs_rc decisions_refused(struct batch *b, const struct cs_event *e,
                             struct cs_err *err) CS_MUST_CHECK;
