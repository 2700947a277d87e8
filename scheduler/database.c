/* Opens the scheduler's connections to MariaDB.
 * SPDX-License-Identifier: Apache-2.0 */
#include "connections/connections.h"
#include "scheduler.h"

enum cs_rc sched_open_database(const struct sched *s, struct cs_db **out, struct cs_err *err)
{
    const struct cs_db_options d = cs_connection_mariadb(s->options);
    return cs_db_open(&d, out, err);
}
