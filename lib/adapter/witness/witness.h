/* Submits audit log checkpoints to a witness over HTTP, with the add-checkpoint call of the C2SP
 * tlog-witness protocol.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

struct cs_witness;

/* Creates a client for the witness whose submission prefix is 'url' (http or https). 'ca_file'
 * holds the root certificates for https; "" or NULL selects the system's. The client keeps its
 * connection open, and only one thread may use it. Returns CS_INVALID for a bad URL, or
 * CS_NOMEM. */
enum cs_rc cs_witness_open(const char *url, const char *ca_file, int timeout_ms,
                           struct cs_witness **out, struct cs_err *err) CS_MUST_CHECK;

/* Frees 'w', which may be NULL. */
void cs_witness_close(struct cs_witness *w);

/* Closes *w and sets it to NULL, for CS_AUTO. */
void cs_witness_freep(struct cs_witness **w);

/* Posts 'body'. Sets *status to the HTTP status and replaces the contents of *answer with the
 * response body. Returns CS_OK for any status, CS_RETRY if the witness does not respond, or
 * CS_LIMIT if the response exceeds answer->max. */
enum cs_rc cs_witness_add_checkpoint(struct cs_witness *w, struct cs_bytes body, long *status,
                                     struct cs_buf *answer, struct cs_err *err) CS_MUST_CHECK;
