/* Writes evidence to a remote artifact store on a thread of its own. The scheduler's thread waits
 * only briefly for a write, so it keeps applying events while the store is slow or unreachable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/blobs.h"

/* How long the scheduler waits for one write, and how long it dispatches before it reads events. */
enum { EVIDENCE_WAIT_MS = 2000, EVIDENCE_BATCH_MS = 1000 };

struct evidence_writer;

/* Starts the writer. It borrows 'blobs'. A caller waits at most 'wait_ms' for a write. */
enum cs_rc evidence_writer_start(struct cs_blobs *blobs, int64_t wait_ms,
                                 struct evidence_writer **out, struct cs_err *err) CS_MUST_CHECK;
/* Waits for the current write and frees 'w', which may be NULL. */
void evidence_writer_stop(struct evidence_writer *w);

/* Returns CS_OK once the blob 'name' is stored. Otherwise returns the store's error, or CS_RETRY
 * ("blob.slow") while a write is in progress. The write continues, and a later call finds its
 * result. After a failed write, calls do not wait until a write has succeeded. Only one thread may
 * call this function. */
enum cs_rc evidence_writer_store(struct evidence_writer *w, const char *name, struct cs_bytes bytes,
                                 struct cs_err *err) CS_MUST_CHECK;
