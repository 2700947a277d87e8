/* Reads the auditor's alarms from cs.quarantine and queues mails about them. The reader belongs
 * to the thread in alert_poller.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "notifier_context.h"

struct alarms;
struct cs_alarm;

/* Creates an alarm reader. Returns NULL if memory runs out. */
struct alarms *alarms_new(struct notifier *n);
/* Frees the reader. Accepts NULL. */
void alarms_free(struct alarms *a);

/* Reads the new records of cs.quarantine and queues a mail for each valid alarm. If Kafka's ACLs
 * or the database grants are outdated, logs that once and returns CS_OK. */
enum cs_rc alarms_poll(struct alarms *a, struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;

/* Parses the signed note of an alarm into *out. Returns CS_DENIED or CS_INVALID unless the note
 * is well-formed and signed by an auditor key in the current trust registry. */
enum cs_rc alarm_open(const struct notifier *n, struct cs_bytes note, struct cs_alarm *out,
                      struct cs_err *err) CS_MUST_CHECK;
