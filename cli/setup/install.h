/* Installs bundles on this host.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "roles.h"

/* Copies the bundles in 'folders' to /etc/countersign with their owners and modes. It also creates
 * the state directories and the units' drop-ins, and returns the bundles' roles in *out. It starts
 * no daemon.
 *
 * It checks all bundles before it writes anything. It refuses a bundle of another installation, and
 * a configuration file that was written by hand. It
 * refuses to replace an installed key, PIN or passphrase unless 'replace_keys' is true. It keeps an
 * installed trust registry that is newer than the bundle's. */
enum cs_rc install_bundles(struct setup *s, const struct setup_names *folders, bool replace_keys,
                           struct roles *out, struct cs_err *err) CS_MUST_CHECK;
/* Returns an error unless this process may install files and the roles' users exist. */
enum cs_rc install_check_host(struct setup *s, const struct roles *roles,
                              struct cs_err *err) CS_MUST_CHECK;
