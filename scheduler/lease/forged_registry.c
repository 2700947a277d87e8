/* Quarantines forged trust registries; see forged_registry.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "forged_registry.h"

#include "base/clock.h"
#include "quarantine_entry.h"
#include "trust/registry_record.h"

/* The entry has only the record's hash, so that `quarantine retry` cannot send the record again. */
static enum cs_rc send_entry(const struct cs_bus_producer *bus, const struct cs_record *r,
                             const struct cs_err *why, struct cs_arena *a, struct cs_err *err)
{
    const struct quarantine_entry e = {.record = r, .why = why, .at_ms = cs_now_ms()};
    struct cs_record entry = {.topic = "cs.quarantine", .key = cs_bytes_str("scheduler")};
    CS_TRY(quarantine_entry_report(&e, a, &entry.value, err));
    return bus->send(bus->self, &entry, NULL, NULL, err);
}

enum cs_rc forged_registry_quarantine(const struct cs_bus_producer *bus,
                                      const struct cs_trust *trust, const struct cs_record *r,
                                      struct cs_arena *a, struct cs_err *err)
{
    CS_AUTO(cs_trust) parsed = NULL;
    struct cs_bytes envelope;
    struct cs_err why = {0};
    if (cs_registry_record_read(r->value, a, &envelope) == CS_REGISTRY_RECORD_NONE)
        return CS_OK;
    const enum cs_rc rc = cs_trust_parse_other(trust, envelope, &parsed, &why);
    if (rc == CS_NOMEM)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return rc == CS_OK ? CS_OK : send_entry(bus, r, &why, a, err);
}
