/* Computes and checks the paths of detached signature files. Private to lib/plan.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "match.h"

/* Returns in *out, allocated in 'a', the path of the file that directive 'd' creates for
 * 'file_path'. It is in the same folder as that file. */
enum cs_rc output_path(const struct cs_directive *d, const char *file_path, struct cs_arena *a,
                       const char **out, struct cs_err *err) CS_MUST_CHECK;
/* Checks that no output file has the path of another one, or of a submitted file or folder,
 * ignoring case. 'matches' comes from match_files(). Returns CS_INVALID
 * ("artifact_configuration.output") on a collision. */
enum cs_rc outputs_check(const struct names *names, const struct match *matches, struct cs_arena *a,
                         struct cs_err *err) CS_MUST_CHECK;
