/* Adds content digests to a manifest during inspection. A file's content digest covers
 * everything in it that signing must not change. Only the worker uses this module.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/evidence.pb-c.h"

/* The path and the fork server of countersign-digest, as child_ask needs them. */
struct digest_program {
    const char *path;
    struct cs_fork_server *nursery;
};

/* Has countersign-digest read the descriptor 'artifact', with 'room' as its scratch file. Sets
 * content_sha256 in each manifest item that is signed or contains a signed item, and checks that
 * both implementations computed the same digests. The new values live in the arena. Returns
 * CS_INVALID "inspection.disagree" if they differ, or the child's error if it rejects the
 * artifact. */
enum cs_rc content_digests_add(const struct digest_program *by, int artifact, int room,
                               const Cs__Evidence__Manifest *m, struct cs_arena *a,
                               struct cs_err *err) CS_MUST_CHECK;
