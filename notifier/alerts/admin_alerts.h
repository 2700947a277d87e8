/* Polls for conditions that administrators should know about, and queues the alerts.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail/story.h"

/* Runs the polling thread. 'arg' is the notifier. */
void *admin_alerts_run(void *arg);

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

/* Returns true if notice_policies() should list the policy. */
typedef bool policy_filter(const Cs__Config__SigningPolicy *p, const void *ctx);
/* A list of display names. */
struct notice_names {
    const char **at;
    size_t n;
};
/* Lists the organization's current signing policies that pass the filter, by names such as
 * "Hello / Release signing". The list is in the reader's arena. */
enum cs_rc notice_policies(struct reader *r, const char *organization_id, policy_filter *is_meant,
                           const void *ctx, struct notice_names *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* A policy_filter that selects the policies using the certificate whose id is 'ctx'. */
bool notice_uses_certificate(const Cs__Config__SigningPolicy *p, const void *ctx);
/* Sets *out to the user's last revision before 'revision', or to NULL if there is none. */
enum cs_rc notice_user_before(struct reader *r, const char *user_id, uint64_t revision,
                              const Cs__Config__User **out, struct cs_err *err) CS_MUST_CHECK;
