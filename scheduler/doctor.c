/* Lists the scheduler's checks; see doctor.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor.h"

#include "doctor/checks.h"

const struct cs_doctor_check *const scheduler_doctor[] = {
    &cs_check_files,    &cs_check_registry, &cs_check_kafka,     &cs_check_acls,
    &cs_check_database, &cs_check_store,    &cs_check_readiness, NULL};
