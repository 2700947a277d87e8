/* Quarantines forged trust registries; see forged_registry.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "forged_registry.h"

#include "base/clock.h"
#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "trust/registry_record.h"

#include "proto/audit.pb-c.h"

/* The entry has only the record's hash, so that `quarantine retry` cannot send the record again. */
static enum cs_rc send_entry(const struct cs_bus_producer *bus, const struct cs_record *r,
                             const struct cs_err *why, struct cs_arena *a, struct cs_err *err)
{
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    struct cs_record entry = {.topic = "cs.quarantine", .key = cs_bytes_str("scheduler")};
    uint8_t sha256[CS_SHA256_SIZE];
    cs_log_error("record.quarantined", CS_KS("topic", r->topic), CS_KI("partition", r->partition),
                 CS_KI("offset", r->offset), CS_KS("code", why->code), CS_KERR(why));
    cs_sha256(r->value.ptr, r->value.len, sha256);
    m.topic = cs_field_text(r->topic);
    m.partition = r->partition;
    m.offset = r->offset;
    m.reader = cs_field_text("scheduler");
    m.code = cs_field_text(why->code);
    m.reason = cs_field_text(why->msg);
    m.at_ms = cs_now_ms();
    m.value_sha256 = cs_field_data(cs_bytes(sha256, sizeof(sha256)));
    CS_TRY(cs_message_pack(&m.base, a, &entry.value, err));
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
