/* Maintains and probes the index for text search: the tables search_sources, search_texts and
 * search_fragments. Only the gateway that holds the lock of request_index.h may write to them. All
 * functions return the errors of store/query.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "core/text_fragments.h"
#include "store/query.h"

#include "proto/store.pb-c.h"

/* Collects the texts of several requests, and writes them with few statements. */
struct text_writer;

/* Returns a writer in the arena, or NULL if the arena is full. */
struct text_writer *text_writer_new(struct cs_db *db, struct cs_arena *a);

/* Adds the file name and description of a request. A finished request that has neither gets no
 * row. It is safe to add a request twice. The record must live until the writer is flushed. */
enum cs_rc text_writer_add(struct text_writer *w, const Cs__Store__RequestRecord *r,
                           struct cs_err *err) CS_MUST_CHECK;

/* Writes everything that was added. */
enum cs_rc text_writer_flush(struct text_writer *w, struct cs_err *err) CS_MUST_CHECK;

/* Deletes some of the indexed descriptions of users whose personal data was erased. Sets *more if
 * the caller should call it again. */
enum cs_rc text_index_erase(struct cs_db *db, struct cs_arena *a, bool *more,
                            struct cs_err *err) CS_MUST_CHECK;

/* A period of submission times. It includes from_ms and excludes to_ms. */
struct text_period {
    int64_t from_ms;
    int64_t to_ms;
};

/* The periods outside which no request can match a query, newest first. */
struct text_periods {
    bool known; /* false if the query is too common to list its periods */
    struct text_period *of;
    size_t n;
};

/* What text_index_periods searches for. */
struct text_probe {
    const char *organization;
    const struct text_query *query;
    int64_t max_entries; /* the most index entries to read for one fragment */
};

/* Finds the periods of the query's rarest fragment, in the arena. */
enum cs_rc text_index_periods(struct cs_db *db, const struct text_probe *probe, struct cs_arena *a,
                              struct text_periods *out, struct cs_err *err) CS_MUST_CHECK;

/* Sets *from_ms to the start of a period that ends at before_ms and has a few thousand texts. It is
 * 0 if there are fewer. */
enum cs_rc text_index_recent(struct cs_db *db, const char *organization, int64_t before_ms,
                             struct cs_arena *a, int64_t *from_ms,
                             struct cs_err *err) CS_MUST_CHECK;
