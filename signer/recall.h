/* SigningCompleted is all that keeps the signature of a hash. A signer that takes a partition over
 * gets jobs again that were answered since the last commit of its offset: it finds those on
 * cs.results, and uses no key for them. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker.h"

struct recall;

/* NULL without memory. 'w' is borrowed, with its producer. */
struct recall *recall_new(struct worker *w);
void recall_free(struct recall *r);

/* The consumer's thread: partitions have come; a hash's job has, and is not begun before this
 * returns. What cannot be read within seconds is signed again, the same bytes. */
void recall_assigned(struct recall *r);
void recall_before(struct recall *r, const struct cs_record *job);

/* Any thread: whether cs.results had the signature that this event asks for. */
bool recall_has(struct recall *r, const struct Cs__Common__Header *job, const char *job_id);
