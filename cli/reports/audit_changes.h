/* Prints the history of the configuration: who changed which field, from which value to which,
 * and who signed the change.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/audit_config.h"
#include "audit/audit_verify.h"
#include "audit_filter.h"
#include "audit_telling.h"

/* Starts the description of a record that failed verification. Programs match this text in JSON and
 * CSV output, so it must not change. */
#define AUDIT_UNTRUSTED_MARKER "NOT TO BE BELIEVED: "

/* If 'text' starts with AUDIT_UNTRUSTED_MARKER, prints the label that text output uses in its place
 * and returns the rest of 'text'. Otherwise prints nothing and returns 'text'. */
const char *audit_print_untrusted_label(const char *text);

/* Prints to stdout the changes and freezes of every entity that matches 'what': an id, a slug,
 * "project/policy" or "registry". If none matches, returns CS_NOT_FOUND ("audit.unknown") and
 * suggests a similar name. JSON output also has the array 'activity' (audit_activity.h). */
enum cs_rc audit_changes_show(const struct audit_config *c, const char *what, json_t *activity,
                              bool json, struct cs_err *err) CS_MUST_CHECK;

/* Prints every change of the configuration, oldest first; of the filter only the times count. */
enum cs_rc audit_changes(const struct audit_question *q, const struct audit_filter *f,
                         const struct audit_telling *t, struct audit_report *report,
                         struct cs_err *err) CS_MUST_CHECK;
