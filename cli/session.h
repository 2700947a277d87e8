/* Who is signed in on this machine: one session for each gateway, and one for each named profile.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

enum { CLI_COOKIE = 160, CLI_PROOF = 64, CLI_ORGANIZATION = 40 };

struct cli_session {
    char cookie[CLI_COOKIE]; /* name=value */
    char proof[CLI_PROOF];   /* X-CSRF-Token */
    char organization[CLI_ORGANIZATION];
};

/* That of the profile which 'a' names, at this gateway. CS_NOT_FOUND: nobody is signed in there. */
enum cs_rc cli_session_load(const struct cli_args *a, const char *url, struct cli_session *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* A named profile has been kept before (profile.h). */
enum cs_rc cli_session_save(const struct cli_args *a, const char *url, const struct cli_session *s,
                            struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cli_session_forget(const struct cli_args *a, const char *url,
                              struct cs_err *err) CS_MUST_CHECK;
