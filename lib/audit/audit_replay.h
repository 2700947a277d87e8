/* `countersign audit replay`: the tree rebuilt from cs.audit, each record compared with its source
 * topic. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_verify.h"
#include "port/bus.h"

/* Where records are read from again. 'open' reads exactly those positions; what it gave goes back
 * to 'close'. */
struct audit_bus {
    void *ctx;
    enum cs_rc (*open)(void *ctx, const struct cs_bus_position *from, size_t n,
                       const struct cs_bus_consumer **out, struct cs_err *err);
    void (*close)(void *ctx, const struct cs_bus_consumer *c);
};

/* As audit_verify: findings in the report, an error when it could not be done. */
enum cs_rc audit_replay(const struct audit_question *q, const struct audit_bus *bus,
                        struct audit_report *report, struct cs_err *err) CS_MUST_CHECK;
