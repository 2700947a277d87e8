/* Defines the payload, the signature, the event filter and the retry delays of webhooks. Does no
 * I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include "proto/config.pb-c.h"
#include "proto/events.pb-c.h"

/* Returns the status that webhooks report for a final state: "Completed", "Failed", "Denied" or
 * "Canceled" (also for an expired request). Returns NULL for any other state. */
const char *hook_status(Cs__Events__State state);

/* Returns true if the webhook is enabled and subscribes to this status for this organization and
 * project. */
bool hook_wants(const Cs__Config__Webhook *w, const char *organization_id, const char *project_id,
                const char *status);

/* Appends the JSON payload to 'out'. Equal arguments give identical bytes. Returns CS_INVALID if
 * an id is not a UUID. */
enum cs_rc hook_body(const char *organization_id, const char *request_id, const char *status,
                     struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;

/* The size of the buffer for a signature header. */
enum { HOOK_SIGNATURE = 100 };
/* Writes the signature header, such as "t=1766541600,v1=...". v1 is the HMAC-SHA-256, under the
 * webhook's secret, of the Unix time in seconds, a dot and the body. Writes "" if the secret is
 * empty. */
void hook_sign(const char *secret, int64_t now_ms, struct cs_bytes body, char out[HOOK_SIGNATURE]);

/* Returns the delay before the next attempt: 1 s, doubled for each earlier failed attempt, up to
 * 10 minutes. The receiver can ask for a longer delay ('wished_ms'), up to one hour. */
int64_t hook_pause_ms(unsigned attempts, int64_t wished_ms);
