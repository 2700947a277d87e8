/* Finds hash jobs that another signer has already completed. The signature of a hash is stored
 * only in its SigningCompleted event. A signer that takes over a partition receives again the
 * jobs that were completed after the last offset commit. It finds their results on cs.results
 * and does not sign them again.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "worker_context.h"

struct recall;

/* Returns a new instance, or NULL if memory runs out. 'w' and its producer are borrowed. */
struct recall *result_replay_new(struct worker *w);
/* Frees 'r', which may be NULL. */
void result_replay_free(struct recall *r);

/* Records that partitions were just assigned to this signer. Call it on the consumer thread. */
void result_replay_on_assign(struct recall *r);
/* Reads the results that may belong to the hash job in 'job'. Call it on the consumer thread
 * before the job starts. Reading stops after five seconds; a job whose result was not found by
 * then is signed again, over the same bytes. */
void result_replay_read(struct recall *r, const struct cs_record *job);

/* Returns whether cs.results had a result for the job event with this header. Any thread may
 * call it. */
bool result_replay_has(struct recall *r, const struct Cs__Common__Header *job, const char *job_id);
