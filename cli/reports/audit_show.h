/* `countersign audit show` and `audit list`: what the log says, for people and spreadsheets.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_verify.h"
#include "audit_filter.h"
#include "audit_telling.h"
#include "digest/identify.h"

/* Prints the story of one request in order, or of what is configured under that name: an id, a
 * slug, "project/policy". What is shown is proved under the checkpoint. CS_NOT_FOUND when the log
 * has nothing of it. */
enum cs_rc audit_show(const struct audit_question *q, const char *what,
                      const struct audit_telling *t, struct audit_report *report,
                      struct cs_err *err) CS_MUST_CHECK;

/* Finds the request that matches a file best, states how it matches, and prints it as audit_show
 * does. Returns CS_NOT_FOUND if no request matches. */
enum cs_rc audit_show_file(const struct audit_question *q, const struct cs_identity *file,
                           const struct audit_telling *t, struct audit_report *report,
                           struct cs_err *err) CS_MUST_CHECK;

/* Prints one line per completed signature, oldest first. */
enum cs_rc audit_list(const struct audit_question *q, const struct audit_filter *f,
                      const struct audit_telling *t, struct audit_report *report,
                      struct cs_err *err) CS_MUST_CHECK;
