/* Submits checkpoints to witnesses: third parties that check that the log has only grown, and
 * cosign it (C2SP tlog-witness and tlog-cosignature). An unavailable witness does not delay the
 * log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* The most witnesses that can be configured. */
enum { WITNESSES_MAX = 16 };

struct witnesses;

/* The settings for witnesses_start(). */
struct witnesses_options {
    const char *list;      /* "VERIFIER-KEY URL, VERIFIER-KEY URL", or "" */
    const char *ca_file;   /* CA file for HTTPS, or "" for the system's */
    const char *directory; /* the log directory, for consistency proofs */
    int interval_ms;       /* minimum time between two submitted checkpoints */
};

/* Starts one thread per witness. Returns CS_INVALID, naming the entry, if the list is malformed,
 * and CS_FATAL if a thread cannot start. An empty list sets *out to NULL, which all functions
 * here accept. */
enum cs_rc witnesses_start(const struct witnesses_options *o, struct witnesses **out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Stops the threads and frees 'w'. */
void witnesses_stop(struct witnesses *w);

/* Offers the latest published checkpoint, as signed by the log; the note is copied. It starts a
 * new round if the previous one is over, that is, all witnesses have responded or timed out. */
void witnesses_offer(struct witnesses *w, struct cs_bytes note);
/* Returns true if a newly cosigned checkpoint should replace the published one. In that case
 * 'note' holds the checkpoint with all its cosignatures so far, and *n is their number. */
bool witnesses_collect(struct witnesses *w, struct cs_buf *note, size_t *n);
/* Returns false if a witness contradicts this log: it has seen a larger tree or rejects the
 * consistency proof. The reason is copied to 'why', which has 'size' bytes. */
bool witnesses_agree(struct witnesses *w, char *why, size_t size);
