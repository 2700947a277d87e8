/* Deletes expired data in small steps: artifacts past their retention time, and old rows of the
 * table 'submissions'.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "base/uuid.h"
#include "port/blobs.h"

#include "proto/store.pb-c.h"

/* The requests under one policy revision. They share a retention time, so their artifacts expire
 * in the order in which they finished. The table 'purged' stores the progress. Without a row the
 * scan restarts from the beginning, which only costs time. */
struct retention_group {
    char policy[CS_UUID_TEXT];
    uint64_t revision;
    int64_t ended_ms; /* finish time of the last purged request */
    char request[CS_UUID_TEXT];
    bool open; /* the group may have more expired requests */
};

/* The inputs and the progress of one purge. */
struct retention {
    struct cs_db *db;
    struct cs_blobs *blobs;
    struct cs_arena *a;   /* reset at each step */
    int64_t artifacts_ms; /* retention if neither policy nor organization sets one */
    int64_t kept_ms;      /* retention if the current group's policy sets none */
    int64_t now_ms;
    size_t artifacts;   /* number deleted so far */
    size_t submissions; /* number deleted so far */
    struct retention_group group;
    int64_t submitted_ms; /* creation time of the last submission examined */
    char submitted[CS_UUID_TEXT];
};

/* Returns how long a finished request's artifacts are kept under its policy revision, or
 * 'missing_ms' if that sets no retention. */
int64_t retention_of(const Cs__Store__RequestRecord *q, int64_t missing_ms, struct cs_arena *a);

/* Deletes some expired artifacts, using a few milliseconds of database time. Sets *more if it
 * should be called again. Returns CS_INVALID "db.not_migrated" without 005_growth.sql. */
enum cs_rc retention_artifacts(struct retention *r, bool *more, struct cs_err *err) CS_MUST_CHECK;
/* Deletes some rows of 'submissions' that are older than seven days. Sets *more if it should be
 * called again. */
enum cs_rc retention_submissions(struct retention *r, bool *more, struct cs_err *err) CS_MUST_CHECK;
