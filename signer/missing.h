/* What jobs miss at this signer: a key, the token or its PIN, a timestamp authority. /readyz says
 * it, and the signer stays ready: it signs with its other keys meanwhile. A thread of its own looks
 * every half minute whether it is there by now. Thread-safe. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker.h"

struct missing;

enum cs_rc missing_start(struct worker *w, struct missing **out, struct cs_err *err) CS_MUST_CHECK;
void missing_stop(struct missing *m);

/* What a job met that wanted that key; other reasons than the key's or the token's are none of it.
 * NULL: it was used. */
void missing_key(struct missing *m, const char *organization_id, const char *label,
                 struct cs_bytes spki_sha256, const struct cs_err *why);
/* What the timestamp authorities said; NULL: one gave a good answer. */
void missing_timestamp(struct missing *m, const struct cs_err *why);
