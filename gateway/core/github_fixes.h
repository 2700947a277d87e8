/* Maps error codes to advice that the GitHub action prints, phrased in terms of the workflow
 * file. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Returns the HTTP status for a connector error, or 0 if the error's class determines the
 * status. */
unsigned github_status(const char *code);
/* Returns static advice for any code, including an unknown one and NULL. */
const char *github_fix(const char *code);
