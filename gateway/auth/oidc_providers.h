/* Loads the OpenID Connect providers that users can sign in with, from the YAML file
 * accounts.providers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/openid/openid.h"

#include <stdbool.h>
#include <stddef.h>

/* One identity provider. */
struct oidc_provider {
    const char *slug;     /* used in URLs */
    const char *name;     /* shown on the sign-in button */
    const char **domains; /* the e-mail domains that it is trusted for */
    size_t n_domains;
    bool assume_email_verified; /* an address counts as verified unless a claim says otherwise */
    struct cs_openid *openid;
};

struct oidc_providers;

/* Loads the file at 'path'; "" yields an empty list. Returns CS_INVALID with the line and the
 * mistake. */
enum cs_rc oidc_providers_open(const char *path, struct oidc_providers **out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Frees the list. Accepts NULL. */
void oidc_providers_free(struct oidc_providers *p);

/* Returns the provider with this slug, or NULL. */
const struct oidc_provider *oidc_providers_find(const struct oidc_providers *p, const char *slug);
/* Returns provider number 'i', or NULL past the end. */
const struct oidc_provider *oidc_providers_at(const struct oidc_providers *p, size_t i);
/* Returns whether 'address' is in a domain that the provider is trusted for. */
bool oidc_provider_has_domain(const struct oidc_provider *p, const char *address);
/* Returns whether the provider's claims prove that the user owns the address in them. */
bool oidc_provider_verified_email(const struct oidc_provider *p,
                                  const struct cs_openid_person *who);
