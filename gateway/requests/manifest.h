/* Reads manifests, which record what inspection found in an artifact. A manifest is named by its
 * SHA-256.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"
#include "summary/summary.h"

#include "proto/evidence.pb-c.h"

/* Returns the entry for the artifact itself in the call's arena, without the files inside it.
 * Returns NULL if the manifest does not exist yet or was deleted. */
const Cs__Evidence__ManifestItem *manifest_file(struct call *c, const ProtobufCBinaryData *sha256);

/* A complete manifest in memory. Initialize it with {0}. */
struct manifest {
    struct cs_arena *a;
    struct cs_buf bytes;
    struct cs_summary survey;
};
/* Loads a manifest. Returns false if it does not exist or cannot be read. 'own' is the subject
 * of the signing certificate, or NULL. */
bool manifest_open(struct call *c, const ProtobufCBinaryData *sha256, const char *own,
                   struct manifest *out);
/* Frees the manifest's memory. */
void manifest_done(struct manifest *m);
