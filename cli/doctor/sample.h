/* Signs a sample file for `countersign doctor --sign`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* Checks that the options for --sign are complete. Returns a usage error otherwise. */
enum cs_rc doctor_sample_check_options(const struct cli_args *args,
                                       struct cs_err *err) CS_MUST_CHECK;

/* Submits the sample with `countersign submit`, downloads the signed file and deletes it. On
 * success, it writes a description of the signing request to 'summary'. */
enum cs_rc doctor_sample_sign(const struct cli_args *args, char *summary, size_t size,
                              struct cs_err *err) CS_MUST_CHECK;
