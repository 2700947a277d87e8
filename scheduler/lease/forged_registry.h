/* Quarantines records of cs.config whose trust registry the root key did not sign. Every daemon
 * ignores such a registry, and the quarantine entry shows that to `countersign audit verify`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"
#include "trust/trust.h"

/* Sends an entry to cs.quarantine if the record 'r' carries a registry that is not valid under the
 * root key of 'trust'. It does nothing for any other record, and does not wait for Kafka's
 * acknowledgment. Returns CS_NOMEM if 'a' is full, or the error of the bus. */
enum cs_rc forged_registry_quarantine(const struct cs_bus_producer *bus,
                                      const struct cs_trust *trust, const struct cs_record *r,
                                      struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;
