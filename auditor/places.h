/* Where in the log the records of each key are: an index beside the log, made from it, so that the
 * story of one request can be told without reading everything. SPDX-License-Identifier: Apache-2.0
 */
#pragma once
#include "port/bus.h"

struct places;

/* The file is synced after this many bundles. A start checks only what was written since then. */
enum { PLACES_SYNC_BUNDLES = 256 };

/* Opens or begins directory/places. What is cut, or speaks of more than the log's 'size' leaves, is
 * left out: it is made again. */
enum cs_rc places_open(const char *directory, uint64_t size, struct places **out,
                       struct cs_err *err) CS_MUST_CHECK;
void places_close(struct places *p);

/* Leaves below it are in the file; the next one is to be noted. Full bundles only. */
uint64_t places_through(const struct places *p);
/* A record that is that leaf; every one from places_through on, in order. */
enum cs_rc places_note(struct places *p, const struct cs_record *r, uint64_t leaf,
                       struct cs_err *err) CS_MUST_CHECK;
/* What was noted is in the log for good. Rarely fsynced: what a power cut takes is made again.
 * CS_RETRY (I/O). */
enum cs_rc places_commit(struct places *p, struct cs_err *err) CS_MUST_CHECK;

/* Appends, as lines: how many leaves the index speaks of, then the bundles that may hold records of
 * the key. Whoever asks reads what is behind those leaves himself. Any thread. CS_LIMIT. */
enum cs_rc places_find(const struct places *p, const char *key, struct cs_buf *out,
                       struct cs_err *err) CS_MUST_CHECK;
