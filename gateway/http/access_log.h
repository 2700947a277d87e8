/* Writes the access log: one line for each answered call, with the caller, the path and the
 * status. Thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/log_redact.h"
#include "state.h"

struct call;
struct cs_options;

/* Reads the options into *out. Returns CS_INVALID, naming the option, if one is malformed. */
enum cs_rc access_open(const struct cs_options *o, struct access *out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Writes the client's IP address to 'out'. Behind trusted proxies, that is the forwarded
 * address. */
void access_client(const struct call *c, char out[CALLER_ADDRESS]);
/* Logs the call. Call it once, when the response is ready or the client has disconnected. The
 * line contains no token, code or query string. */
void access_log(const struct call *c);
