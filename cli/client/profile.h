/* Manages profiles. A profile is a named set of gateway URL, options and API token that
 * `countersign login` saved.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* Returns the value of --profile, or "default". The string is borrowed. */
const char *profile_name(const struct cli_args *a);
/* For a command that has --profile, fills in the options that neither the command line nor the
 * environment sets. The token and TLS options apply only to the profile's own gateway, and the
 * default profile is ignored entirely for another gateway. With 'signing_in', the profile need
 * not exist and its token is not used. Returns CS_INVALID (a usage error) for an unknown
 * profile. */
enum cs_rc profile_apply(struct cli_args *a, bool signing_in, struct cs_err *err) CS_MUST_CHECK;
/* Replaces the profile with the options now in effect. 'token' may be NULL. */
enum cs_rc profile_save(const struct cli_args *a, const char *organization, const char *token,
                        struct cs_err *err) CS_MUST_CHECK;
/* Removes the profile's token for the selected gateway. *had reports whether there was one. */
enum cs_rc profile_delete_token(const struct cli_args *a, bool *had,
                                struct cs_err *err) CS_MUST_CHECK;
