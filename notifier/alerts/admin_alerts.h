/* Queues alerts for administrators, and loads their template data.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail/story.h"

/* Describes one alert. */
struct admin_alert {
    enum mail_kind kind;
    const char *organization_id;
    const char *about; /* id of a certificate, user, request or freeze */
    const char *what;  /* deduplication key: equal values give one mail */
    struct cs_bytes payload;
};
/* Queues the alert for each administrator whose role and preferences call for it. Repeated
 * calls, from any notifier, queue it only once. */
enum cs_rc admin_alerts_queue(struct reader *r, const struct admin_alert *s,
                              struct cs_err *err) CS_MUST_CHECK;
/* Like admin_alerts_queue(), for every organization. It ignores s->organization_id. */
enum cs_rc admin_alerts_queue_everywhere(struct reader *r, const struct admin_alert *s,
                                         struct cs_err *err) CS_MUST_CHECK;
/* Queues the alert once for one user, regardless of preferences. */
enum cs_rc admin_alerts_queue_for(struct reader *r, const struct admin_alert *s,
                                  const char *user_id, struct cs_err *err) CS_MUST_CHECK;
/* Sets *since_ms to the time of the first call with this name, which is stored in the database.
 * Callers ignore anything older. */
enum cs_rc admin_alerts_since(struct reader *r, const char *name, int64_t *since_ms,
                              struct cs_err *err) CS_MUST_CHECK;

/* Queues an alert about a quarantined record for the global administrators, once per code and
 * day. 'quarantined' is the serialized cs.audit.Quarantined. */
enum cs_rc notice_quarantined(struct reader *r, const char *code, struct cs_bytes quarantined,
                              struct cs_err *err) CS_MUST_CHECK;

/* Defined in tlog/alarm.h. */
struct cs_alarm;
/* Queues an alert about an auditor's alarm for the global administrators of every organization,
 * once per code and day. 'note' is the alarm's signed note. */
enum cs_rc notice_alarm(struct reader *r, const struct cs_alarm *alarm, struct cs_bytes note,
                        struct cs_err *err) CS_MUST_CHECK;

/* Loads the template data of an alert into the reader's arena just before it is sent
 * (alert_data.c). 'asked' is the event that caused it, or NULL for the kinds from
 * MAIL_QUARANTINED on. Returns CS_CONFLICT if the condition has ended or the recipient is no
 * longer an administrator. */
enum cs_rc notice_read(struct reader *r, const struct delivery *d, const struct cs_event *asked,
                       struct story *out, struct cs_err *err) CS_MUST_CHECK;
