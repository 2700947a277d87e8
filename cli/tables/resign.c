/* Defines the commands and options of ../resign.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cli.h"
#include "client/http.h"
#include "tables/admin.h"

static const struct cli_flag resign_flags[] = {
    CLI_GATEWAY_FLAGS,
    {"certificate", CLI_VALUE, NULL, NULL,
     "What this certificate signed: its slug, also of one that was removed."},
    {"project", CLI_VALUE, NULL, NULL, "Only of this project."},
    {"policy", CLI_VALUE, NULL, NULL, "Only what was signed under policies of this name."},
    {"since", CLI_VALUE, NULL, NULL,
     "Signed on this day (2026-12-31, UTC) or at this time (2026-12-31T12:00Z), or later."},
    {"until", CLI_VALUE, NULL, NULL, "Signed then or earlier."},
    {"ids", CLI_VALUE, NULL, NULL,
     "File with ids of requests, - for standard input: a list, or what `audit list` wrote as CSV "
     "or JSON."},
    {"to", CLI_VALUE, NULL, NULL,
     "Slug of the signing policy in each file's own project that signs now; the same as before "
     "without it."},
    {"description", CLI_VALUE, NULL, NULL,
     "A sentence for the approvers, instead of ours that names the former request."},
    {"dry-run", CLI_SWITCH, NULL, NULL,
     "Only show what would be submitted, who approves, and what cannot be signed again."},
    {"journal", CLI_VALUE, NULL, NULL,
     "File that says what became of which; named after the selection without it. Whoever runs the "
     "same command again goes on from there."},
    {"retry", CLI_SWITCH, NULL, NULL, "Submit once more what was denied, canceled, or failed."},
    {"wait", CLI_SWITCH, NULL, NULL, "Wait until all of them have ended."},
    {"timeout", CLI_VALUE, NULL, "3600", "How long to wait: seconds, or 90s, 30m, 24h, 7d."},
    {"output-directory", CLI_VALUE, NULL, NULL,
     "Write the signed files here; waits for them. Files of one name get the request's id in it."},
    CLI_FLAGS_END};

const struct cli_command cli_resign[] = {
    {"resign",
     "Submits what was signed once more, under the certificate that its signing policy has now: "
     "after a certificate was revoked. Exit status: that of the worst; 2 when one failed or could "
     "not be submitted.",
     "[REQUEST...]", resign_flags, CLI_ADMIN_RUN(resign_run_command)},
    {NULL, NULL, NULL, NULL, NULL}};
