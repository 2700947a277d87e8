/* Checks the dependencies that only the scheduler has; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor.h"

#include "base/clock.h"
#include "connections/connections.h"
#include "doctor/checks.h"
#include "doctor_certificates.h"
#include "store/revisions.h"

enum { ARENA = 256 << 20 };

static enum cs_rc read_and_report(struct cs_doctor *d, const struct cs_options *o,
                                  struct cs_err *err)
{
    const struct cs_db_options options = cs_connection_mariadb(o);
    struct doctor_entities entities = {0};
    CS_AUTO(cs_db) db = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(cs_db_open(&options, &db, err));
    CS_TRY(cs_revision_bodies_of_kind(db, CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION, INT64_MAX,
                                      a, &entities.organizations, err));
    CS_TRY(cs_revision_bodies_of_kind(db, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, INT64_MAX, a,
                                      &entities.certificates, err));
    CS_TRY(cs_revision_bodies_of_kind(db, CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, INT64_MAX,
                                      a, &entities.policies, err));
    return doctor_report_certificates(d, &entities, cs_now_ms(), a, err);
}

/* cs_check_database reports an unavailable or incomplete database as a failure. */
static void check_certificates(struct cs_doctor *d, const struct cs_options *o)
{
    struct cs_err err = {0};
    if (read_and_report(d, o, &err) != CS_OK)
        cs_doctor_report(d, DOCTOR_SIGNING_CERTIFICATES, CS_DOCTOR_SKIPPED, NULL,
                         "cannot read the signing certificates: %s", err.msg);
}

static const struct cs_doctor_check certificates = {
    DOCTOR_SIGNING_CERTIFICATES, "Check that MariaDB responds.", check_certificates};

const struct cs_doctor_check *const scheduler_doctor[] = {
    &cs_check_files, &cs_check_registry,  &cs_check_kafka,
    &cs_check_acls,  &cs_check_database,  &certificates,
    &cs_check_store, &cs_check_readiness, NULL};
