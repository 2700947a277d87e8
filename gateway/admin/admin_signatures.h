/* Parses administrators' signatures, [{"keyId", "sig"}], from a JSON body.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include <jansson.h>

/* Sets the signatures of 'm' from the member "signatures" of 'from', in the call's arena.
 * Malformed entries are not added. */
void admin_signatures_read(struct call *c, json_t *from, Cs__Config__ConfigChanged *m);
