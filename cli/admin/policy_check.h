/* Checks a signing policy revision before an administrator is asked to sign it. The revision
 * must follow the current one, use the certificate that it names, and optionally match the
 * administrator's own organization.yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"
#include "config/build.h"

#include "proto/config.pb-c.h"

#include <jansson.h>

/* Checks that 'p' is based on 'h', the policy's current revision (NULL if there is none).
 * Returns CS_CONFLICT ("policy.misplaced") otherwise. */
enum cs_rc policy_check_predecessor(const struct cs_build_head *h,
                                    const Cs__Config__SigningPolicy *p,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Sets *out to a description of the policy's certificate, such as "CN=..., by CN=..., until
 * 2027-03-01", allocated in the arena of 'there'. *out is NULL if the certificate is unknown and
 * the gateway was not 'asked'. Returns CS_DENIED ("policy.certificate") if the gateway does not
 * know it either, or if the policy's hashes belong to another certificate. */
enum cs_rc policy_check_certificate(const struct cs_build *there, bool asked,
                                    const Cs__Config__SigningPolicy *p, const char **out,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Builds the policies of the organization.yaml at 'path' on top of the other changes in 'file',
 * and compares them with the policies in 'file'. Returns CS_CONFLICT ("policy.other_meaning"),
 * naming the first policy that differs and its differing fields. */
enum cs_rc policy_check_same_as(const struct cli_args *args, const char *path, const json_t *file,
                                struct cs_err *err) CS_MUST_CHECK;
