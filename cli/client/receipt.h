/* Downloads receipts. A receipt proves that a signing request's final state is in the audit log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "cli.h"
#include "http.h"

/* Writes the receipt of request 'id' to 'path'. Waits up to 30 seconds for the audit log, which
 * lags Kafka by about a second. Returns CS_CONFLICT if the request is unfinished or not logged
 * yet, or an error of cli_http_call. */
enum cs_rc cli_receipt_fetch(struct cli_http *h, const char *id, const char *path,
                             struct cs_err *err) CS_MUST_CHECK;
/* Runs `countersign receipt` and returns its exit status. */
int cli_receipt_run(const struct cli_args *a);
/* Like cli_receipt_fetch, for the request's complete proof. */
enum cs_rc cli_proof_fetch(struct cli_http *h, const char *id, const char *path,
                           struct cs_err *err) CS_MUST_CHECK;
