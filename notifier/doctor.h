/* Lists what `countersign-notifier doctor` checks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/doctor.h"

/* The checks in the order of their output, ended by NULL. */
extern const struct cs_doctor_check *const notifier_doctor[];
