/* Refusals as the GitHub action prints them: what to change, in the words of a workflow. Pure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* The HTTP status of a failure of the connector; 0: its class decides. */
unsigned github_status(const char *code);
/* For any code, and for none (NULL). Static text. */
const char *github_fix(const char *code);
