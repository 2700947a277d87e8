/* Builds manifests of fictitious archives for tests.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/evidence.pb-c.h"

enum { ARCHIVE_MOST = 20001 };

/* A manifest under construction. All its memory belongs to the arena. */
struct archive {
    struct cs_arena *a;
    Cs__Evidence__Manifest m;
};

/* Creates an empty archive. 'name' is the artifact's name. */
struct archive *archive_new(struct cs_arena *a, const char *name);
/* Adds a file; different values of 'content' give different hashes. An item's ID is its index in
 * the manifest, and the archive itself is 0. */
Cs__Evidence__ManifestItem *archive_add(struct archive *x, const char *path, unsigned content);
/* Marks the item to be signed with the certificate "Release 2026". */
void archive_sign(struct archive *x, Cs__Evidence__ManifestItem *it);
/* Gives the item an existing, trusted signature by 'subject'. */
void archive_signed_by(struct archive *x, Cs__Evidence__ManifestItem *it, const char *subject);
/* Adds a value to the item's version resource. */
void archive_version(struct archive *x, Cs__Evidence__ManifestItem *it, const char *key,
                     const char *value);
/* Serializes the manifest. */
struct cs_bytes archive_pack(const struct archive *x);

/* Builds a typical product. From release 2 on it has 300 files: 280 are to be signed, one has a
 * third party's signature to verify, and one is an added detached signature. The contents and
 * versions of some files depend on 'release'. */
struct archive *archive_suite(struct cs_arena *a, unsigned release);
