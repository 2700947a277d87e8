/* Declares the steps of a recovery, which copies the audit log's records to Kafka at their
 * original offsets.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/kafka/kafka.h"
#include "adapter/mariadb/mariadb.h"
#include "partitions.h"
#include "service/options.h"
#include "tlog/proof.h"
#include "trust/reload.h"

#include "proto/audit.pb-c.h"

/* The id of a cs.config event that is in the log, or that Kafka has beyond it. */
struct config_event {
    char id[37];
};

/* The state that all steps share. */
struct recovery {
    const struct cs_options *options;
    struct cs_kafka_options kafka;
    char cluster[CS_KAFKA_CLUSTER];
    struct cs_reloader *live; /* holds the auditor's key, which signs the losses */
    struct cs_db *db;
    struct log *log;
    struct cs_arena *scratch; /* reset for each record */
    struct partitions places;
    struct config_event *config;
    size_t n_config;
    int64_t newest_ms; /* newest timestamp in the log */
    uint64_t audited;  /* leaves that cs.audit already has */
    bool declared;     /* an earlier run declared the losses */
    size_t lost;       /* offsets that hold padding instead of their records */
};

/* One leaf of the log, as log_walk() passes it. */
struct leaf {
    uint64_t index;
    struct cs_bytes bytes;
    struct cs_hash hash;               /* set only when verifying */
    const Cs__Audit__LogEntry *record; /* parsed from 'bytes' */
};
/* Receives one leaf. Any result other than CS_OK stops the walk. */
typedef enum cs_rc leaf_visitor(struct recovery *r, const struct leaf *l, struct cs_err *err);
/* Opens the auditor's directory and takes the same lock as an auditor (log.c). Returns
 * CS_CONFLICT ("recover.in_use") if the lock is held. The caller closes *out even after a
 * failure. */
enum cs_rc log_open(const char *directory, struct log **out, struct cs_err *err) CS_MUST_CHECK;
/* Releases the lock and frees the log. Accepts NULL. */
void log_close(struct log *l);
/* Returns the number of leaves. */
uint64_t log_size(const struct log *l);
/* Returns the log's origin, which the log owns. */
const char *log_origin(const struct log *l);
/* Passes every leaf to the callback in order. 'what' labels the progress messages. With
 * 'verify', also checks that the leaves produce the root in the auditor's state. Returns
 * CS_INVALID ("recover.log") if the log is damaged. */
enum cs_rc log_walk(struct recovery *r, bool verify, const char *what, leaf_visitor *take,
                    struct cs_err *err) CS_MUST_CHECK;

/* Compares the cluster's existing records with the log (compare.c). Returns CS_CONFLICT
 * ("recover.differs"), naming the first record that differs. */
enum cs_rc compare_run(struct recovery *r, struct cs_err *err) CS_MUST_CHECK;

/* Fills every partition up to its end, then deletes the records that must not be read (fill.c). */
enum cs_rc fill_run(struct recovery *r, struct cs_err *err) CS_MUST_CHECK;

/* Publishes a signed declaration of all lost offsets on cs.quarantine, if there are any
 * (declare.c). */
enum cs_rc declare_run(struct recovery *r, struct cs_err *err) CS_MUST_CHECK;

/* Reads how far MariaDB has consumed each partition (database.c). */
enum cs_rc database_ends(struct recovery *r, struct cs_err *err) CS_MUST_CHECK;
/* Remembers the id of a cs.config event, so that it is not published again. */
enum cs_rc database_note(struct recovery *r, struct cs_bytes envelope,
                         struct cs_err *err) CS_MUST_CHECK;
/* Stores the new cluster's id in the database. The same transaction marks the jobs and
 * configuration changes that must be sent again. */
enum cs_rc database_finish(struct recovery *r, struct cs_err *err) CS_MUST_CHECK;
