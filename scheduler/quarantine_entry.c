/* Builds the record that the scheduler sends to cs.quarantine; see quarantine_entry.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "quarantine_entry.h"

#include "base/log.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"

#include "proto/audit.pb-c.h"

enum cs_rc quarantine_entry_report(const struct quarantine_entry *e, struct cs_arena *a,
                                   struct cs_bytes *out, struct cs_err *err)
{
    const struct cs_record *r = e->record;
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    uint8_t sha256[CS_SHA256_SIZE];
    cs_log_error("record.quarantined", CS_KS("topic", r->topic), CS_KI("partition", r->partition),
                 CS_KI("offset", r->offset), CS_KS("code", e->why->code), CS_KERR(e->why));
    cs_sha256(r->value.ptr, r->value.len, sha256);
    m.topic = cs_field_text(r->topic);
    m.partition = r->partition;
    m.offset = r->offset;
    m.reader = cs_field_text("scheduler");
    m.code = cs_field_text(e->why->code);
    m.reason = cs_field_text(e->why->msg);
    m.at_ms = e->at_ms;
    m.value_sha256 = cs_field_data(cs_bytes(sha256, sizeof(sha256)));
    if (e->with_value)
        m.value = cs_field_data(r->value);
    return cs_message_pack(&m.base, a, out, err);
}
