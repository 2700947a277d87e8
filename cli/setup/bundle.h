/* Turns site.yaml into the configuration and the secrets of each role. The paths in a bundle's
 * options are those below /etc/countersign, where `setup install` or Kubernetes puts the files.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "authority.h"
#include "settings.h"
#include "site.h"

enum { BUNDLE_MAX_SECRETS = 48 };

/* The options of operator.yaml that only `setup servers` reads. Other programs skip "x-" keys. */
#define BUNDLE_ACLS "x-setup.acls"                          /* "apply" or "print" */
#define BUNDLE_KAFKA_ADMINISTRATOR "x-setup.administrator." /* replaces the option after it */

/* What only one role gets. */
struct bundle {
    const struct role *role;
    struct settings settings;
    struct {
        const char *name;
        struct cs_bytes content;
    } secrets[BUNDLE_MAX_SECRETS];
    size_t n_secrets;
};

/* The bundles of an installation, in the order of site->roles, and what they all share. */
struct bundles {
    struct settings common;
    struct cs_bytes root;     /* root.pub */
    struct cs_bytes registry; /* registry.bin */
    struct certificate_pair ca;
    struct bundle *items;
    size_t n;
};

/* Builds all bundles in the arena from a checked site and the trust directory DIRECTORY/trust. It
 * creates the missing certificates in DIRECTORY/tls and passwords in DIRECTORY/passwords, and
 * records the signers' health ports. */
enum cs_rc bundles_build(struct site *site, const char *directory, struct bundles *out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Writes each bundle to DIRECTORY/bundles/ROLE, and deletes secrets that it no longer has. */
enum cs_rc bundles_write(struct setup *s, const struct bundles *bundles, const char *directory,
                         struct cs_err *err) CS_MUST_CHECK;
