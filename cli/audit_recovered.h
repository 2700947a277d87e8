/* What a disaster took, as it was declared under an auditor's key: losses that are named each time
 * and are no findings. What is missing and was not declared is one. SPDX-License-Identifier:
 * Apache-2.0 */
#pragma once
#include "audit_log.h"
#include "audit_state.h"
#include "audit_table.h"
#include "trust/trust.h"

struct audit_backdate;
struct lost_range;

struct audit_recovered {
    struct audit_report *report;
    const struct cs_trust *trust; /* whose auditors' keys count; borrowed, set before any leaf */
    const struct audit_backdate
        *backdate;             /* knows the registry that the log has published so far */
    struct lost_range *ranges; /* declared: offsets that Kafka lost */
    size_t n_ranges;
    struct audit_kept_place *padding; /* leaves that are only padding */
    size_t n_padding;
    struct audit_table *declared; /* digests of evidence that is lost */
    struct audit_table *missing;  /* digests of evidence that is not there -> the use it is of */
    int64_t at_ms;                /* of the newest declaration of offsets */
};

enum cs_rc audit_recovered_init(struct audit_recovered *r, struct audit_report *report,
                                struct cs_err *err) CS_MUST_CHECK;
void audit_recovered_done(struct audit_recovered *r);

/* Whether the leaf is padding; it is judged at the end. */
enum cs_rc audit_recovered_padding(struct audit_recovered *r, const struct audit_leaf *l, bool *is,
                                   struct cs_err *err) CS_MUST_CHECK;
/* A use of a key whose evidence (or manifest) with that digest is not there; judged at the end. */
enum cs_rc audit_recovered_missing(struct audit_recovered *r, const struct audit_place *where,
                                   const char *sha256, struct cs_err *err) CS_MUST_CHECK;
/* The signed note of a declaration: offsets (CS_RECOVERED), or evidence (CS_MISSING). CS_DENIED
 * when no auditor's key signed it, or when the key was revoked by then; CS_INVALID. 'at_ms' is the
 * time of the declaration. */
enum cs_rc audit_recovered_declare(struct audit_recovered *r, const char *code,
                                   struct cs_bytes note, int64_t at_ms,
                                   struct cs_err *err) CS_MUST_CHECK;

/* Every leaf was taken. */
void audit_recovered_settle(struct audit_recovered *r);
/* Whether an event number that is missing between offset 'first' and that record is of one that was
 * declared lost; each of them explains one. */
bool audit_recovered_number(struct audit_recovered *r, const struct audit_place *before,
                            int64_t first);
/* The same of an event of that type, of which nobody knows where it stood. */
bool audit_recovered_event(struct audit_recovered *r, const char *type);
/* Names the losses; what nobody declared becomes findings. */
void audit_recovered_end(struct audit_recovered *r);

/* Everything above, for an audit that goes on from here: written, or read into a new one. */
void audit_recovered_state(struct audit_recovered *r, struct audit_state *s);
