/* Checks that no key was used during a freeze.
 *
 * The check relies on the freezes and thaws in the log, not on the scheduler's statements, so it
 * detects a scheduler that ignores a freeze. Each signing operation is queued and checked later,
 * because the thaw that allowed it may reach the log up to a minute after it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_report.h"
#include "audit/audit_resume_file.h"
#include "audit/audit_table.h"
#include "audit/audit_trust.h"
#include "audit_declared_loss.h"
#include "base/uuid.h"
#include "codec/types.h"

struct cs_thaw_scope;

/* The state of the check. */
struct audit_frozen {
    struct audit_report *report;
    const struct audit_trust *trust;
    struct audit_declared_loss *recovered; /* declared losses, or NULL */
    struct audit_table *spells;            /* (freeze, revision) -> period in effect */
    struct audit_table *recent[2]; /* unchecked operations by leaf; [0] holds the newer ones */
    struct cs_thaw_scope *reach;   /* the keys that each signing policy has ever used */
    int64_t turned_ms;             /* when recent[0] was started */
};

/* Everything through which a freeze can apply to a signing operation. The members are ids,
 * except for 'key', which is a SHA-256 in hexadecimal. */
struct audit_use_scope {
    char request[CS_UUID_TEXT];
    char policy[CS_UUID_TEXT];
    char project[CS_UUID_TEXT];
    char organization[CS_UUID_TEXT];
    char token[CS_UUID_TEXT]; /* "" if submitted without an API token */
    char key[65];
};

/* Initializes the check. 'report' and 'trust' are borrowed. Returns CS_NOMEM without memory. */
enum cs_rc audit_frozen_init(struct audit_frozen *f, struct audit_report *report,
                             const struct audit_trust *trust, struct cs_err *err) CS_MUST_CHECK;
/* Frees the state of the check. */
void audit_frozen_done(struct audit_frozen *f);

/* Records freezes, thaws and signing policies. Call it for every cs.config.ConfigChanged, in log
 * order. Returns CS_NOMEM without memory. */
enum cs_rc audit_frozen_event(struct audit_frozen *f, const struct audit_place *where,
                              const struct cs_event *e, struct cs_err *err) CS_MUST_CHECK;
/* Queues a signing operation for checking ("audit.frozen"). Call it for every operation of every
 * write-ahead record, in log order. Returns CS_NOMEM without memory. */
enum cs_rc audit_frozen_use(struct audit_frozen *f, const struct audit_place *where,
                            const struct audit_use_scope *under, int64_t at_ms,
                            struct cs_err *err) CS_MUST_CHECK;

/* The state of the lease when keyd released the signatures, according to its SignatureMade. */
enum audit_lease { AUDIT_LEASE_VALID, AUDIT_LEASE_EXPIRED, AUDIT_LEASE_NOT_RECORDED };
/* The times of a job's write-ahead record and of the release of its signatures. */
struct audit_release {
    int64_t announced_ms;
    int64_t released_ms;
    enum audit_lease lease;
};
/* Reports signatures whose write-ahead record precedes a freeze and that were released after the
 * freeze took effect. Call it for every job of every SignatureMade, in log order. Returns
 * CS_NOMEM without memory. */
enum cs_rc audit_frozen_release(struct audit_frozen *f, const struct audit_place *where,
                                const struct audit_use_scope *under,
                                const struct audit_release *release,
                                struct cs_err *err) CS_MUST_CHECK;

/* Checks the queued operations. Skips those at or after settled_ms, whose thaw may still arrive. */
void audit_frozen_end(struct audit_frozen *f, int64_t settled_ms);

/* Saves the state for a later audit, or restores it. */
void audit_frozen_state(struct audit_frozen *f, struct audit_resume_file *s);
