/* Brings the trust directory of `setup init` in line with site.yaml.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "site.h"

/* Creates the root key and the trust registry in DIRECTORY/trust unless they exist. Then it adds
 * the service keys and the first administrator's key that the registry lacks. It opens the root key
 * only if the registry must change, and it never replaces or removes a key. 'root_key' is the value
 * of --root-key, or NULL. */
enum cs_rc registry_update(struct site *site, const char *directory, const char *root_key,
                           struct cs_err *err) CS_MUST_CHECK;
/* Prints where the root key is and that it belongs offline, if it is in DIRECTORY/trust. */
void registry_print_root_advice(struct setup *s, const char *directory);
