/* Maps an organization's key labels to the labels in the HSM token, which organizations share.
 * A key has its plain label unless another organization's key had that label first. Then its label
 * in the token is LABEL.SUFFIX, with a suffix that depends on the organization.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "keyd.h"

enum { KEYD_SUFFIXED_LABEL = 101 };

/* A key label as one organization wrote it. Both strings are borrowed. */
struct keyd_label {
    const char *organization_id;
    const char *label;
};

/* Writes LABEL.SUFFIX. It shortens a long label to make room for the suffix. */
void keyd_label_suffixed(const struct keyd_label *l, char out[KEYD_SUFFIXED_LABEL]);

/* Finds the key that a certificate names. If neither form of the label has that public key, *out
 * can be another key, so the caller compares them. Returns CS_NOT_FOUND "keys.not_found" or the
 * token's error. */
enum cs_rc keyd_label_find(const struct keyd *k, const struct keyd_label *l,
                           struct cs_bytes spki_sha256, const struct cs_key **out,
                           struct cs_err *err) CS_MUST_CHECK;
