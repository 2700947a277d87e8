/* Runs an artifact configuration against a sample file, without storing either.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

struct artifact_dry_run;

/* Locates the parser and loads the trusted roots; 'trusted_roots' is passed to roots_open
 * (lib/inspect/roots.h). If the parser is not next to this program or the roots cannot be read, it
 * logs a warning and returns NULL, which disables dry runs. */
struct artifact_dry_run *artifact_dry_run_open(const char *trusted_roots);
/* Frees the state. Accepts NULL. */
void artifact_dry_run_close(struct artifact_dry_run *s);
