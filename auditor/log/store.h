/* The log on disk: entries in, tiles and a signed checkpoint out, in an order that survives a crash
 * at any point. One writer per directory. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "crypto/sign.h"
#include "files.h"
#include "state.h"
#include "tlog/edge.h"
#include "tlog/proof.h"

#include <stdatomic.h>

struct store;

/* Opens or begins the log in 'directory', rebuilds its right edge, and signs the published
 * checkpoint again. The key is borrowed. CS_FATAL when another process holds it ("auditor.locked"),
 * or when files, state and checkpoint contradict each other ("auditor.damaged"): nothing is then
 * written. */
enum cs_rc store_open(const char *directory, const char *origin, const struct cs_signing_key *key,
                      struct store **out, struct cs_err *err) CS_MUST_CHECK;
/* Checks that the files of the next STORE_CHECKED_AT_ONCE full bundles exist, newest first.
 * store_open makes the first call. Later calls continue down to the oldest bundle and then do
 * nothing. Returns CS_FATAL ("auditor.damaged") for a missing file. */
enum { STORE_CHECKED_AT_ONCE = 256 };
enum cs_rc store_check_files(struct store *s, struct cs_err *err) CS_MUST_CHECK;
/* What a directory that nobody believes yet says of itself; sizes are 0 where it says nothing. */
struct store_claims {
    struct cs_tlog_head published; /* by "checkpoint" */
    struct cs_tlog_head kept;      /* by "state" */
    uint64_t registry;
    char kafka[STATE_KAFKA];
};
/* Opens the directory to write the whole log once more, from its first leaf on: what is there is
 * read by store_claimed only, and replaced by what is added. Its state and checkpoint stay until
 * the first commit. CS_FATAL ("auditor.locked"), ("auditor.damaged") for the directory of another
 * log. */
enum cs_rc store_open_anew(const char *directory, const char *origin,
                           const struct cs_signing_key *key, struct store **out,
                           struct store_claims *claims, struct cs_err *err) CS_MUST_CHECK;
/* A bundle's entries: n views into its bytes, which have room for a bundle. */
struct store_bundle {
    struct cs_buf bytes;
    struct cs_bytes entries[CS_TLOG_TILE];
    size_t n;
};
/* The bundle as a tree of 'size' leaves has it, from files as they were found. CS_NOT_FOUND,
 * CS_INVALID. */
enum cs_rc store_claimed(const struct store *s, uint64_t size, uint64_t bundle,
                         struct store_bundle *out, struct cs_err *err) CS_MUST_CHECK;
/* From now on checkpoints are signed with this key (borrowed); the present one is published again
 * under it, so that nobody has to trust the former key any longer. When that fails the former key
 * stays. */
enum cs_rc store_use_key(struct store *s, const struct cs_signing_key *key,
                         struct cs_err *err) CS_MUST_CHECK;
void store_close(struct store *s);
void store_freep(struct store **s);

/* What the log knows; offsets and wanted blobs are changed by the caller between commits. */
struct state *store_state(struct store *s);
/* The checkpoint that was published last, as the log signed it; valid until the next commit. */
struct cs_bytes store_checkpoint(const struct store *s);
/* Publishes a checkpoint of this log with cosignatures: as "checkpoint.cosigned", and as
 * "checkpoint" while that is of the same tree. CS_INVALID when it is of another log. */
enum cs_rc store_cosigned(struct store *s, struct cs_bytes note, struct cs_err *err) CS_MUST_CHECK;
/* Appends a note: the text under the log's name and key. */
enum cs_rc store_note(const struct store *s, struct cs_bytes text, struct cs_buf *out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Leaves, those that are not committed yet included: the index of the next one. */
uint64_t store_size(const struct store *s);
/* Leaves under the published checkpoint. Any thread. */
uint64_t store_published(const struct store *s);

/* Appends one entry; durable and visible after the next commit. Any failure is final: the process
 * has to end and begin again from its state. */
enum cs_rc store_add(struct store *s, struct cs_bytes entry, struct cs_err *err) CS_MUST_CHECK;
/* Bundles, tiles, fsync, state: the leaves are the log's for ever, and nobody sees them yet. */
enum cs_rc store_keep(struct store *s, struct cs_err *err) CS_MUST_CHECK;
/* The checkpoint of what is kept. */
enum cs_rc store_publish(struct store *s, struct cs_err *err) CS_MUST_CHECK;
/* Both. */
enum cs_rc store_commit(struct store *s, struct cs_err *err) CS_MUST_CHECK;
/* Appends the checkpoint of what is kept, signed; published or not. */
enum cs_rc store_sign(const struct store *s, struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
/* The state alone: wanted blobs or republished changed, no leaf was added. */
enum cs_rc store_save_state(struct store *s, struct cs_err *err) CS_MUST_CHECK;
/* Entries of one committed bundle: *n of them (views into bytes). */
enum cs_rc store_read_bundle(struct store *s, uint64_t index, struct cs_buf *bytes,
                             struct cs_bytes entries[CS_TLOG_TILE], size_t *n,
                             struct cs_err *err) CS_MUST_CHECK;
/* The hash of one committed leaf. */
enum cs_rc store_leaf(struct store *s, uint64_t index, struct cs_hash *out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Whether the log began as that tree, not larger than it: CS_DENIED when not. */
enum cs_rc store_grew_from(struct store *s, const struct cs_tlog_head *old,
                           struct cs_err *err) CS_MUST_CHECK;
/* A file beside the tiles ("bundles/HEX"); durable on return. */
enum cs_rc store_put(struct store *s, const char *name, struct cs_bytes bytes,
                     struct cs_err *err) CS_MUST_CHECK;
/* The same, durable with the next commit: for what proves the leaves that it brings. */
enum cs_rc store_put_later(struct store *s, const char *name, struct cs_bytes bytes,
                           struct cs_err *err) CS_MUST_CHECK;
bool store_has(const struct store *s, const char *name);
