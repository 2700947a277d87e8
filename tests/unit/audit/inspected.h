/* Builds inspection manifests for tests. Archives use rules version 1. Their values are
 * synthetic; a test with a real file may overwrite them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/evidence.pb-c.h"

enum { INSPECTED_ITEMS = 1024 };

/* Returns the manifest of a single program under the original rules. 'image' is the digest to
 * sign. */
Cs__Evidence__Manifest *inspected_program(struct cs_arena *a, ProtobufCBinaryData image);
/* Returns the manifest of an empty ZIP archive, which is items[0]. Everything is in the arena. */
Cs__Evidence__Manifest *inspected_archive(struct cs_arena *a);
/* Adds the file 'name' to the container at index 'in'. Its digests are derived from 'content',
 * so equal text means an identical file. */
Cs__Evidence__ManifestItem *inspected_file(struct cs_arena *a, Cs__Evidence__Manifest *m, size_t in,
                                           const char *name, const char *format,
                                           const char *content);
/* Marks the item for an Authenticode signature at level 0. */
void inspected_sign(struct cs_arena *a, Cs__Evidence__ManifestItem *it);
/* Adds a detached CMS signature for the file at index 'of', one level above that file's own. */
Cs__Evidence__ManifestItem *inspected_beside(struct cs_arena *a, Cs__Evidence__Manifest *m,
                                             size_t of, const char *name);
/* Returns an archive with a text file, 'programs' programs (at least two; the last duplicates
 * the first), and a nested archive whose program also gets a detached signature. */
Cs__Evidence__Manifest *inspected_suite(struct cs_arena *a, unsigned programs);
/* Returns the number of items that are signed. */
uint32_t inspected_signed(const Cs__Evidence__Manifest *m);
