/* Profiles: a gateway, options and a token under a name, as countersign login kept them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "args.h"

/* That of --profile, else "default". Borrowed. */
const char *profile_name(const struct cli_args *a);
/* Fills in what neither a flag nor the environment says, for a command that has --profile. The
 * token and what concerns TLS are for the profile's own gateway alone; the default profile says
 * nothing at all about another one. 'signing_in': the profile may be new, and its token is not
 * wanted. CS_INVALID, usage: there is no such profile. */
enum cs_rc profile_apply(struct cli_args *a, bool signing_in, struct cs_err *err) CS_MUST_CHECK;
/* Replaces the profile by the options that are in effect. 'token' may be NULL. */
enum cs_rc profile_keep(const struct cli_args *a, const char *organization, const char *token,
                        struct cs_err *err) CS_MUST_CHECK;
/* *had: there was one, for the gateway that is meant. */
enum cs_rc profile_forget_token(const struct cli_args *a, bool *had,
                                struct cs_err *err) CS_MUST_CHECK;
