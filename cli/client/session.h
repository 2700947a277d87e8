/* Stores sign-in sessions on this machine: one per gateway for the default profile, and one for
 * each named profile.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

enum { CLI_COOKIE = 160, CLI_PROOF = 64, CLI_ORGANIZATION = 40 };

/* The credentials of one session. */
struct cli_session {
    char cookie[CLI_COOKIE]; /* name=value */
    char proof[CLI_PROOF];   /* value of the X-CSRF-Token header */
    char organization[CLI_ORGANIZATION];
};

/* Loads the selected profile's session for the gateway 'url'. Returns CS_NOT_FOUND if there is
 * none. */
enum cs_rc cli_session_load(const struct cli_args *a, const char *url, struct cli_session *out,
                            struct cs_err *err) CS_MUST_CHECK;
/* Saves a session, replacing any earlier one for 'url'. A named profile must already have been
 * saved (see profile.h). */
enum cs_rc cli_session_save(const struct cli_args *a, const char *url, const struct cli_session *s,
                            struct cs_err *err) CS_MUST_CHECK;
/* Deletes the stored session for 'url', if any. It does not contact the gateway. */
enum cs_rc cli_session_delete(const struct cli_args *a, const char *url,
                              struct cs_err *err) CS_MUST_CHECK;
