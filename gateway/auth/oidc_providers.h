/* Loads the OpenID Connect providers that users can sign in with, from the YAML file
 * accounts.providers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/openid/openid.h"

#include <stdbool.h>
#include <stddef.h>

/* One identity provider. */
struct provider {
    const char *slug;     /* used in URLs */
    const char *name;     /* shown on the sign-in button */
    const char **domains; /* the e-mail domains that it is trusted for */
    size_t n_domains;
    bool assume_email_verified; /* an address counts as verified unless a claim says otherwise */
    struct cs_openid *openid;
};

struct providers;

/* Loads the file at 'path'; "" yields an empty list. Returns CS_INVALID with the line and the
 * mistake. */
enum cs_rc providers_open(const char *path, struct providers **out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Frees the list. Accepts NULL. */
void providers_free(struct providers *p);

/* Returns the provider with this slug, or NULL. */
const struct provider *providers_find(const struct providers *p, const char *slug);
/* Returns provider number 'i', or NULL past the end. */
const struct provider *providers_at(const struct providers *p, size_t i);
/* Returns whether 'address' is in a domain that the provider is trusted for. */
bool provider_vouches(const struct provider *p, const char *address);
/* Returns whether the provider's claims prove that the user owns the address in them. */
bool provider_verified_email(const struct provider *p, const struct cs_openid_person *who);
