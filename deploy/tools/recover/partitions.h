/* Tracks every partition that the log or the database knows, and which record belongs at each of
 * its offsets.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <stdatomic.h>

/* The recovery state of one partition. */
struct recovery_partition {
    char topic[128];
    int partition;
    bool orders;     /* holds jobs or inspections, which must never be read again */
    bool there;      /* exists in the new cluster */
    bool began_anew; /* the log has some offsets twice; the later records apply */
    int64_t first;   /* first offset in the log, or -1 if it has none */
    int64_t next;    /* offset after the log's last record */
    int64_t end;     /* required end offset; MariaDB may be ahead of the log */
    uint64_t *marks; /* one per offset from 'first'; see partition_mark() */
    size_t room;     /* capacity of 'marks' */
    int64_t low;     /* Kafka's low and high watermarks before the recovery */
    int64_t high;
    int64_t real;                 /* offset after Kafka's last real record beyond the log */
    bool older;                   /* Kafka has records from before 'first' */
    int64_t to;                   /* next offset to send */
    int64_t recent;               /* first offset of the log's last hour */
    int64_t notified;             /* the notifier's offset in the database, or -1 */
    _Atomic int64_t acknowledged; /* next offset to be acknowledged */
};

/* All partitions. Zero-initialize it. */
struct partitions {
    struct recovery_partition **all;
    size_t n;
    size_t last; /* index of the last match, which is often needed again */
};

/* Special values of a mark. MARK_NONE: the log has no record at the offset. MARK_DIGEST: a flag
 * bit for a record of which the log has only the digest. MARK_THERE: Kafka already has the
 * record. Larger values are a prefix of the leaf's hash. */
enum { MARK_NONE = 0, MARK_DIGEST = 1, MARK_THERE = 2 };

/* Frees all partitions. */
void partitions_done(struct partitions *p);
/* Returns the partition, or NULL if it is unknown. */
struct recovery_partition *partitions_find(struct partitions *p, const char *topic, int partition);
/* Sets *out to the partition, adding it if it is unknown. */
enum cs_rc partitions_get(struct partitions *p, const char *topic, int partition,
                          struct recovery_partition **out, struct cs_err *err) CS_MUST_CHECK;

/* Computes a leaf's mark from its hash. Bit 0 is set if the leaf holds only the record's digest. */
uint64_t partition_mark(const uint8_t hash[32], bool digest);
/* Stores the mark of the log's record at this offset. Returns CS_LIMIT if the gap before it is
 * too large to pad. */
enum cs_rc partition_set_mark(struct recovery_partition *p, int64_t offset, uint64_t mark,
                              struct cs_err *err) CS_MUST_CHECK;
/* Returns the mark at this offset, or MARK_NONE. */
uint64_t partition_mark_at(const struct recovery_partition *p, int64_t offset);
/* Notes that Kafka already has a real record at this offset. */
void partition_set_present(struct recovery_partition *p, int64_t offset);
/* Returns true if neither the log nor Kafka has the offset's record, so that it holds padding. */
bool partition_is_lost(const struct recovery_partition *p, int64_t offset);
