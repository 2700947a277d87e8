/* The artifact store on a (shared) file system: blobs that appear complete, durably, or not at all.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

struct cs_blobs;

/* 'directory' is created when missing. Thread-safe afterwards. */
enum cs_rc cs_blobs_open(const char *directory, struct cs_blobs **out,
                         struct cs_err *err) CS_MUST_CHECK;
/* As cs_blobs_open, but does not touch 'directory', which may not be mounted yet. */
enum cs_rc cs_blobs_attach(const char *directory, struct cs_blobs **out,
                           struct cs_err *err) CS_MUST_CHECK;
void cs_blobs_close(struct cs_blobs *b);
void cs_blobs_freep(struct cs_blobs **b);

/* A blob being written: fd is open for reading and writing. abort removes it. */
struct cs_blob_draft {
    int fd;
    char path[512];
};
enum cs_rc cs_blob_begin(struct cs_blobs *b, struct cs_blob_draft *out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Appends; 'size' is what the draft has then. What is complete of a large one sets out for the disk
 * meanwhile, so that the commit has little left to wait for. */
enum cs_rc cs_blob_add(struct cs_blob_draft *d, struct cs_bytes piece, uint64_t size,
                       struct cs_err *err) CS_MUST_CHECK;
void cs_blob_abort(struct cs_blob_draft *d);
/* fsync, link under its name, fsync of the directory. 'existed' (may be NULL) tells that the name
 * was taken: the first one stays and the draft is dropped. */
enum cs_rc cs_blob_commit(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                          bool *existed, struct cs_err *err) CS_MUST_CHECK;

/* The same bytes under another name, without copying them. CS_NOT_FOUND ("blob.missing"). */
enum cs_rc cs_blob_share(struct cs_blobs *b, const char *from, const char *to,
                         struct cs_err *err) CS_MUST_CHECK;

/* A blob that comes in several pieces, perhaps by several processes: the draft of that id, with
 * what came so far (*size bytes; 'fd' is at their end). CS_CONFLICT ("upload.busy"): somebody else
 * is at it. Between the pieces: leave. cs_blobs_sweep() forgets it as any other draft. */
enum cs_rc cs_blob_continue(struct cs_blobs *b, const char *id, struct cs_blob_draft *out,
                            uint64_t *size, struct cs_err *err) CS_MUST_CHECK;
void cs_blob_leave(struct cs_blob_draft *d);

/* Whole small blobs. put is create-if-absent. */
enum cs_rc cs_blob_put(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                       struct cs_err *err) CS_MUST_CHECK;
/* For what must not be lost for want of room: the room, and the folder of its name, are there
 * before whatever makes it begins. put_reserved takes up to that many bytes and commits; the draft
 * is the caller's to abort. CS_RETRY ("disk.full"). */
enum cs_rc cs_blob_reserve(struct cs_blobs *b, const char *name, uint64_t size,
                           struct cs_blob_draft *out, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_blob_put_reserved(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                                struct cs_bytes bytes, struct cs_err *err) CS_MUST_CHECK;
enum cs_rc cs_blob_get(struct cs_blobs *b, const char *name, struct cs_buf *out,
                       struct cs_err *err) CS_MUST_CHECK;

/* Open for reading. CS_NOT_FOUND ("blob.missing"). Size in bytes. */
enum cs_rc cs_blob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                        struct cs_err *err) CS_MUST_CHECK;
/* Removing what is not there is fine. */
enum cs_rc cs_blob_remove(struct cs_blobs *b, const char *name, struct cs_err *err) CS_MUST_CHECK;
/* Nothing was ever stored there: so looks a mount point without its disk. */
bool cs_blobs_empty(const struct cs_blobs *b);
/* Removes drafts that nobody finished within max_age_ms, and reserved ones after 30 times that; and
 * as old blobs below "levels", which can be made again. Returns how many. */
int cs_blobs_sweep(struct cs_blobs *b, int64_t max_age_ms);

/* Blobs whose owner may never come to be. Their folder ("a/b", two names) is marked before the
 * first of them is committed, and unmarked once the owner is certain; the rest is found by the
 * marks. */
enum cs_rc cs_folder_mark(struct cs_blobs *b, const char *folder, struct cs_err *err) CS_MUST_CHECK;
void cs_folder_unmark(struct cs_blobs *b, const char *folder);
/* What becomes of a folder that was marked long ago. */
enum cs_folder_fate { CS_FOLDER_LATER, CS_FOLDER_OWNED, CS_FOLDER_FORSAKEN };
typedef enum cs_folder_fate cs_folder_judge(void *ctx, const char *folder);
/* Asks about each folder that was marked, and not marked again, more than age_ms ago. A forsaken
 * one goes with its blobs, but for those that somebody committed again meanwhile. Returns how many
 * blobs went. Several processes may do this at once. */
int cs_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_judge *judge, void *ctx);
