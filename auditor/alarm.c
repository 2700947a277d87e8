/* Builds, signs and publishes alarm records; see alarm.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "alarm.h"

#include "base/arena.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "tlog/alarm.h"
#include "tlog/note.h"

#include "proto/audit.pb-c.h"

static enum cs_rc sign_alarm(const struct store *s, const Cs__Audit__Quarantined *m,
                             struct cs_buf *note, struct cs_err *err)
{
    struct cs_alarm alarm = {.at_ms = m->at_ms};
    CS_AUTO_BUF text = CS_BUF_INIT(CS_ALARM_CODE + CS_ALARM_REASON + 64);
    CS_TRY(cs_strf(alarm.code, sizeof(alarm.code), err, "%s", m->code));
    CS_TRY(cs_strf(alarm.reason, sizeof(alarm.reason), err, "%s", m->reason));
    CS_TRY(cs_alarm_format(&alarm, &text, err));
    return store_note(s, cs_buf_view(&text), note, err);
}

void alarm_publish(const struct cs_bus_producer *bus, const struct store *s, const char *topic,
                   const char *key, const char *code, const char *reason)
{
    CS_AUTO_BUF note = CS_BUF_INIT(CS_NOTE_MAX);
    struct cs_err err = {0};
    Cs__Audit__Quarantined m = CS__AUDIT__QUARANTINED__INIT;
    CS_AUTO(cs_arena) a = cs_arena_new(1 << 16);
    struct cs_record record = {.topic = "cs.quarantine", .key = cs_bytes_str(key)};
    m.topic = cs_field_text(topic);
    m.partition = -1;
    m.offset = -1;
    m.reader = cs_field_text("auditor");
    m.code = cs_field_text(code);
    m.reason = cs_field_text(reason);
    m.at_ms = cs_now_ms();
    if (sign_alarm(s, &m, &note, &err) == CS_OK)
        m.value = cs_field_data(cs_buf_view(&note));
    else
        cs_log_error("alarm.sign", CS_KERR(&err)); /* the alarm is still published, unsigned */
    if (a == NULL || cs_message_pack(&m.base, a, &record.value, &err) != CS_OK ||
        bus->send(bus->self, &record, NULL, NULL, &err) != CS_OK)
        cs_log_error("alarm.publish", CS_KERR(&err));
}
