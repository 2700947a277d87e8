/* Was a key used for what was frozen? By all freezes and thaws in the log. A scheduler that ignores
 * a freeze is seen here, whatever it wrote. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_recovered.h"
#include "audit_report.h"
#include "audit_state.h"
#include "audit_table.h"
#include "audit_trust.h"
#include "base/uuid.h"
#include "codec/types.h"

struct reach;

struct audit_frozen {
    struct audit_report *report;
    const struct audit_trust *trust;
    struct audit_recovered *recovered; /* what is declared lost; NULL: nothing is */
    struct audit_table *spells;        /* freeze, revision -> from when until when it held */
    struct audit_table *recent[2];     /* leaf -> uses that are not judged yet, the newer first */
    struct reach *reach;               /* where each signing policy ever led to */
    int64_t turned_ms;                 /* when the newer ones began */
};

/* What a use of a key stood under: ids, and of the key SHA-256 in hexadecimal digits. */
struct audit_under {
    char request[CS_UUID_TEXT];
    char policy[CS_UUID_TEXT];
    char project[CS_UUID_TEXT];
    char organization[CS_UUID_TEXT];
    char token[CS_UUID_TEXT]; /* "": submitted without one */
    char key[65];
};

/* All borrowed. */
enum cs_rc audit_frozen_init(struct audit_frozen *f, struct audit_report *report,
                             const struct audit_trust *trust, struct cs_err *err) CS_MUST_CHECK;
void audit_frozen_done(struct audit_frozen *f);

/* Every cs.config.ConfigChanged, in the log's order. CS_NOMEM. */
enum cs_rc audit_frozen_event(struct audit_frozen *f, const struct audit_place *where,
                              const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* Every announced use of a key, in the log's order. CS_NOMEM. */
enum cs_rc audit_frozen_use(struct audit_frozen *f, const struct audit_place *where,
                            const struct audit_under *under, int64_t at_ms,
                            struct cs_err *err) CS_MUST_CHECK;

/* What a SignatureMade says about the lease under which keyd released the signatures. */
enum audit_lease { AUDIT_LEASE_VALID, AUDIT_LEASE_EXPIRED, AUDIT_LEASE_NOT_RECORDED };
struct audit_release {
    int64_t announced_ms;
    int64_t released_ms;
    enum audit_lease lease;
};
/* Reports signatures that were announced before a freeze took effect and released after that. Call
 * it for every job of every SignatureMade, in the log's order. Returns CS_NOMEM without memory. */
enum cs_rc audit_frozen_release(struct audit_frozen *f, const struct audit_place *where,
                                const struct audit_under *under,
                                const struct audit_release *release,
                                struct cs_err *err) CS_MUST_CHECK;

/* Of what is younger than settled_ms a thaw may still come. */
void audit_frozen_end(struct audit_frozen *f, int64_t settled_ms);

/* For an audit that goes on from here. */
void audit_frozen_state(struct audit_frozen *f, struct audit_state *s);
