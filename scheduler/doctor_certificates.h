/* Reports the signing certificates that need renewal, for the scheduler's command 'doctor'.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/doctor.h"
#include "store/query.h"

/* The name of the results. */
#define DOCTOR_SIGNING_CERTIFICATES "signing_certs"

/* The serialized entities of all organizations, without deleted ones. */
struct doctor_entities {
    struct cs_column organizations;
    struct cs_column certificates;
    struct cs_column policies;
};

/* Reports a warning for each certificate that a signing policy uses and that is revoked, has
 * expired at 'now_ms', or expires within 30 days before a successor replaces it. If there is none,
 * it reports one other result. Returns an error if an entity cannot be decoded into 'a'. */
enum cs_rc doctor_report_certificates(struct cs_doctor *d, const struct doctor_entities *entities,
                                      int64_t now_ms, struct cs_arena *a,
                                      struct cs_err *err) CS_MUST_CHECK;
