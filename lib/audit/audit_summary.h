/* Summarizes one signing request from its verified events: files and hashes, time, certificate,
 * policy, submitter, build and approvers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/logsource/logsource.h"
#include "audit_tell.h"

#include <stdio.h>

struct audit_summary;
struct json_t;

/* Starts a summary of the request, whose id is borrowed. Returns NULL without memory. */
struct audit_summary *audit_summary_new(const char *request_id);
/* Frees the summary. Accepts NULL. */
void audit_summary_free(struct audit_summary *s);

/* Adds a verified event, in the order of the log. Certificates' revisions are used too. Events of
 * other requests are ignored. */
void audit_summary_add(struct audit_summary *s, const struct cs_event *e, struct cs_arena *a);

/* Returns the summary as a new JSON object, or NULL if the submission was not among the events.
 * The files inside the artifact are listed if 'source' has the manifest. */
struct json_t *audit_summary_json(struct audit_summary *s, const struct audit_names *names,
                                  struct cs_log_source *source);

/* Prints the result of audit_summary_json with one fact per line. At most 'max_files' inner files
 * are listed. */
void audit_summary_print(FILE *to, const struct json_t *summary, size_t max_files);
