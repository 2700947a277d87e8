/* Passes the worker's trust registries on to a key daemon, which cannot read Kafka itself.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "trust/reload.h"

#include "proto/signer_internal.pb-c.h"

/* Adds to 'request' the registries of 'live' that are newer than version *sent, oldest first, and
 * sets *sent to the newest of them. The copies are in 'a'. If there are too many for one request,
 * the next call adds the rest. Does nothing if 'live' is NULL. */
enum cs_rc keyd_registries_attach(struct cs_reloader *live, uint64_t *sent,
                                  Cs__Signer__KeydRequest *request, struct cs_arena *a,
                                  struct cs_err *err) CS_MUST_CHECK;
