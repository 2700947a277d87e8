/* Writes the bundles as Kubernetes objects and as values for the Helm chart.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "bundle.h"

/* Writes FOLDER/secrets.yaml, with one Secret for each role and a ConfigMap for the public trust
 * files. Also writes FOLDER/values.yaml, which holds no secrets. */
enum cs_rc kubernetes_write(const struct site *site, const struct bundles *bundles,
                            const char *folder, struct cs_err *err) CS_MUST_CHECK;
