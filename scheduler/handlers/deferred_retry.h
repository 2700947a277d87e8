/* Retries and resumes the groups of deferred_jobs.h, in the batch's transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "txn/batch.h"

/* Handles new records on cs.config. It checks the frozen groups again and retries the groups whose
 * policy has changed. After a change of the trust registry it retries every group. */
enum cs_rc deferred_jobs_config_changed(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
/* Resumes the requests of released groups, and retries one request of each group that is due. */
enum cs_rc deferred_jobs_run(struct batch *b, struct cs_err *err) CS_MUST_CHECK;
