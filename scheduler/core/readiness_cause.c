/* Selects the readiness check by the prefix of the error code; see readiness_cause.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "readiness_cause.h"

#include "base/str.h"

const char *readiness_cause(const struct cs_err *err)
{
    static const struct {
        const char *code;
        const char *part;
    } rows[] = {{"scheduler.clock", "clock"},
                {"db.", "mariadb"},
                {"blob.", "artifacts"},
                {"disk.full", "artifacts"}};
    if (err->rc == CS_CONFLICT)
        return NULL;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (cs_str_starts(err->code, rows[i].code))
            return rows[i].part;
    }
    return cs_str_starts(err->msg, "database") ? "mariadb" : "scheduler";
}
