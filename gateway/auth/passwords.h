/* Hashes and verifies passwords with limited concurrency. Each hash briefly takes 64 MiB and a
 * core, and unauthenticated clients can cause one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/password.h"
#include "gateway.h"

/* Sets *out to whether 'password' matches 'hash'. Returns CS_RETRY "session.busy" if no slot
 * becomes free within 10 s. */
enum cs_rc passwords_verify(struct call *c, const char *password, const char *hash, bool *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Hashes 'password' into the call's arena. Waits for a slot like passwords_verify. */
enum cs_rc passwords_hash(struct call *c, const char *password, char **out,
                          struct cs_err *err) CS_MUST_CHECK;
