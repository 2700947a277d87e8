/* Monitors Kafka for a daemon. The daemon refuses to run on a cluster that could lose acknowledged
 * records, and is not ready while no broker responds or accepts its records.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/service.h"
#include "topics/file.h"

/* Reads the topic list according to the options topics.file, topics.pools, topics.development and
 * topics.job_partitions. The list is allocated in 'a'. Returns CS_INVALID with the line of an
 * error. */
enum cs_rc cs_topics_read(const struct cs_options *o, struct cs_arena *a, struct cs_topics *out,
                          struct cs_err *err) CS_MUST_CHECK;

struct cs_topics_watch;
/* Starts a thread that maintains these readiness checks, which are the same in every daemon:
 *   "topics": The topics are compared with topics.file as soon as Kafka responds. Weaker
 *     settings stop the daemon (cs_app_fail) with the topic and the setting in the message.
 *     The partitions of job topics are not compared. Without topics.file, this check does not
 *     exist.
 *   "broker": A broker responds. A dead or hanging broker is detected within 10 seconds. A
 *     response from a different cluster stops the daemon.
 *   "writes": The brokers accept this daemon's records.
 *   "offsets": The next offsets to read still exist.
 * A fatal error in any Kafka client also stops the daemon. Call cs_topics_watch_stop on *out
 * even if this function fails. */
enum cs_rc cs_topics_watch_start(struct cs_app *app, struct cs_topics_watch **out,
                                 struct cs_err *err) CS_MUST_CHECK;

/* Stops the thread and frees 'w', which may be NULL. */
void cs_topics_watch_stop(struct cs_topics_watch *w);
