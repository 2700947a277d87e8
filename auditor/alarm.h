/* Publishes the auditor's own alarms so that they become part of the audit log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "log/store.h"
#include "port/bus.h"

/* Publishes an alarm on cs.quarantine, from where it enters the log and is found by every later
 * audit. The alarm names 'topic' but no record: its partition and offset are -1. It carries a
 * note signed with the log's key, so that the notifier can trust it (tlog/alarm.h). Failures are
 * only logged. */
void alarm_publish(const struct cs_bus_producer *bus, const struct store *s, const char *topic,
                   const char *key, const char *code, const char *reason);
