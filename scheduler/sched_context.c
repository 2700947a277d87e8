/* Implements the operations on the scheduler's shared state; see sched_context.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sched_context.h"

#include "connections/connections.h"

const char *const sched_inputs[SCHED_INPUTS] = {"cs.commands", "cs.results", "cs.notices"};

int64_t sched_owned(const struct sched *s)
{
    uint64_t mask = 0;
    for (int p = 0; p < SCHED_PARTITIONS; p++)
        mask |= s->owned[p].mine ? (uint64_t)1 << p : 0;
    return (int64_t)mask;
}

void sched_renew_trust(struct sched *s)
{
    cs_reloader_poll_now(s->live); /* a revision may need an administrator who was just added */
    cs_trust_free(s->txn.trust);
    cs_signing_key_free(s->txn.key);
    s->txn.trust = cs_reloader_trust(s->live);
    s->txn.key = cs_reloader_key(s->live);
}

enum cs_rc sched_open_database(const struct sched *s, struct cs_db **out, struct cs_err *err)
{
    const struct cs_db_options d = cs_connection_mariadb(s->options);
    return cs_db_open(&d, out, err);
}
