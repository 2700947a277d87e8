/* Gives the first user access to a new installation, through commands of countersign-gateway. It
 * needs the gateway's installed bundle.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "site.h"

/* Creates the organization of site.yaml with its administrator, and writes the administrator's API
 * token and a starter organization.yaml to DIRECTORY/organizations/SLUG. Without an organization in
 * site.yaml, it creates a first-run link instead. It prints the link as its last line, unless the
 * organization was set up before. */
enum cs_rc organization_create(const struct site *site, const char *directory,
                               struct cs_err *err) CS_MUST_CHECK;
