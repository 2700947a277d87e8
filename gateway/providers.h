/* The identity providers that people may sign in with: accounts.providers, a YAML file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/openid/openid.h"

#include <stdbool.h>
#include <stddef.h>

struct provider {
    const char *slug;     /* in addresses */
    const char *name;     /* on the button */
    const char **domains; /* whose addresses it vouches for */
    size_t n_domains;
    bool assume_email_verified; /* an address counts as verified unless a claim says otherwise */
    struct cs_openid *openid;
};

struct providers;

/* Of the file; an empty list for "". CS_INVALID names line and mistake. */
enum cs_rc providers_open(const char *path, struct providers **out,
                          struct cs_err *err) CS_MUST_CHECK;
void providers_free(struct providers *p);

const struct provider *providers_find(const struct providers *p, const char *slug);
/* NULL after the last. */
const struct provider *providers_at(const struct providers *p, size_t i);
/* Whether it is known to give an address to the right person only. */
bool provider_vouches(const struct provider *p, const char *address);
/* Returns whether the provider's claims prove that the user owns the address in them. */
bool provider_verified_email(const struct provider *p, const struct cs_openid_person *who);
