/* Declares how the certificate commands verify a key without trusting the gateway.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"
#include "trust/opener.h"

#include <jansson.h>

/* Loads the trust root and registry that --trust and --registry name. The caller frees *out. */
enum cs_rc certificates_load_trust(const struct cli_args *args, struct cs_trust **out,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Verifies the key daemon's signed record in 'k', a key from the API, and opens it into the arena.
 * On success out->message is a KeyMade event for that key. */
enum cs_rc certificates_verify_key(const struct cli_args *args, const json_t *k, struct cs_arena *a,
                                   struct cs_event *out, struct cs_err *err) CS_MUST_CHECK;
