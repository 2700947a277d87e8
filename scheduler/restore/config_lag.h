/* Checks whether the database has the configuration that is on cs.config.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "sched_context.h"

/* Returns CS_RETRY "restore.configuration" while the database lacks a revision of a signing
 * policy, certificate or artifact configuration that is on cs.config. A gateway copies those
 * back. */
enum cs_rc config_lag_check(struct sched *s, struct cs_err *err) CS_MUST_CHECK;
