/* Finishes a restore after the database has caught up with cs.events. It removes obsolete outbox
 * rows, resends unanswered jobs and fails requests whose files are lost.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"
#include "sched_context.h"

/* An outbox row that existed when the restore began. */
struct outbox_row {
    int64_t id;
    char event_id[CS_UUID_TEXT];
    char job_id[CS_UUID_TEXT]; /* "" unless the row is a job */
    char request_id[CS_UUID_TEXT];
    bool fleeting; /* a record for cs.leases, which is useful only for minutes */
    bool sent;     /* Kafka already has the event */
};

/* The state for one partition. */
struct restore_finish {
    struct sched *s;
    int partition;
    struct outbox_row *unsent;
    size_t n_unsent;
    char (*answered)[CS_UUID_TEXT]; /* jobs whose results have yet to be applied */
    size_t n_answered;
    size_t room;
};

/* Initializes *st and loads the partition's outbox rows. The caller calls restore_finish_done,
 * also after an error. */
enum cs_rc restore_finish_begin(struct restore_finish *st, struct sched *s, int partition,
                                struct cs_err *err) CS_MUST_CHECK;
/* Frees the memory that 'st' owns. */
void restore_finish_done(struct restore_finish *st);
/* Records that cs.events has this event. Returns false if the event is not in the outbox, which
 * means that its scheduler worked on a later state of the database. */
bool restore_finish_mark_sent(struct restore_finish *st, const char *event_id);
/* Records that a signer has answered this job. Fails only with CS_NOMEM. */
enum cs_rc restore_finish_mark_answered(struct restore_finish *st, const char *job_id,
                                        struct cs_err *err) CS_MUST_CHECK;
/* Deletes the outbox rows that Kafka already has. If 'restored' is set, it also deletes obsolete
 * jobs and records for cs.leases, resends unanswered jobs under their original IDs, and fails
 * requests whose files are gone with "artifact.lost". Returns CS_RETRY "blob.empty" if a file is
 * missing and the artifact store is empty, because the store may not be mounted yet. */
enum cs_rc restore_finish_run(struct restore_finish *st, bool restored,
                              struct cs_err *err) CS_MUST_CHECK;
