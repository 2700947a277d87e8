/* Defines the text of an auditor's alarm. The auditor signs it as a note with its service key and
 * publishes it as the value of a record on cs.quarantine. Every service can write to that topic, so
 * a consumer must verify the note before it acts on an alarm.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { CS_ALARM_CODE = 48, CS_ALARM_REASON = 512 };

struct cs_alarm {
    int64_t at_ms;
    char code[CS_ALARM_CODE]; /* such as "audit.records_lost" */
    char reason[CS_ALARM_REASON];
};

/* Appends the note's text to 'out'. Returns CS_INVALID if cs_alarm_parse() would reject that
 * text. */
enum cs_rc cs_alarm_format(const struct cs_alarm *a, struct cs_buf *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Parses the text of an alarm. Returns CS_INVALID "alarm.malformed" for any other text, since the
 * same key also signs other kinds of note. Safe for untrusted input. */
enum cs_rc cs_alarm_parse(struct cs_bytes text, struct cs_alarm *out,
                          struct cs_err *err) CS_MUST_CHECK;
