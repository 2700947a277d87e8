/* Defines the interface to the artifact store. A blob appears completely and durably, or not at
 * all, and it never changes. lib/adapter/fsblob implements the store in a shared directory, and
 * lib/adapter/s3blob in an S3 bucket. Daemons open it with connections/blob_store.h.
 * SPDX-License-Identifier: Apache-2.0
 *
 * A blob's name consists of lowercase letters, digits, '-', '_' and '/'. A name that ends in 64
 * hexadecimal digits states the SHA-256 of the contents. All functions are thread-safe, but each
 * draft, upload and stream belongs to one thread at a time. Errors:
 *   CS_NOT_FOUND "blob.missing"   the store is available and does not have the blob
 *   CS_INVALID   "blob.name"      the name is not valid
 *   CS_RETRY     "disk.full"      the store or the spool directory is full
 *   CS_RETRY     other codes      the store is unavailable or misconfigured */
#pragma once
#include "base/buf.h"
#include "base/uuid.h"

enum { CS_BLOB_PATH_SIZE = 512 };

struct cs_blobs;

/* Closes the store, which may be NULL. No other call may be in progress. */
void cs_blobs_close(struct cs_blobs *b);
/* Closes *b and sets it to NULL, for CS_AUTO. */
void cs_blobs_freep(struct cs_blobs **b);
/* Returns the store's directory or "s3://BUCKET/PREFIX", for messages. */
const char *cs_blobs_location(const struct cs_blobs *b);
/* Returns the directory for large temporary files, in which drafts are created. */
const char *cs_blobs_draft_directory(const struct cs_blobs *b);
/* Returns true if each operation is a network request, and drafts are in a local directory. */
bool cs_blobs_remote(const struct cs_blobs *b);

/* --- writing ---------------------------------------------------------------------------------- */

/* A file that may become a blob. */
struct cs_blob_draft {
    int fd;                       /* open for reading and writing; -1: there is no draft */
    char path[CS_BLOB_PATH_SIZE]; /* belongs to the store; empty if the file has no name */
};

/* Creates an empty draft. The caller commits or aborts it. */
enum cs_rc cs_blob_begin(struct cs_blobs *b, struct cs_blob_draft *out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Appends 'piece' to the draft. 'size' is the draft's size including the piece. */
enum cs_rc cs_blob_add(struct cs_blob_draft *d, struct cs_bytes piece, uint64_t size,
                       struct cs_err *err) CS_MUST_CHECK;
/* Deletes the draft. Does nothing if the draft is already committed or aborted. */
void cs_blob_abort(struct cs_blob_draft *d);
/* Stores the draft durably under 'name', and closes it. If the name exists, the first blob is kept
 * and *existed (which may be NULL) is true. After a failure the caller aborts the draft. */
enum cs_rc cs_blob_commit(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                          bool *existed, struct cs_err *err) CS_MUST_CHECK;
/* Stores 'bytes' under 'name', with the same rules as cs_blob_commit. */
enum cs_rc cs_blob_put(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                       struct cs_err *err) CS_MUST_CHECK;
/* Stores the contents of the blob 'from' under the name 'to' as well, unless that name exists. The
 * contents do not pass through this process. */
enum cs_rc cs_blob_share(struct cs_blobs *b, const char *from, const char *to,
                         struct cs_err *err) CS_MUST_CHECK;
/* Deletes a blob. Succeeds if it does not exist. */
enum cs_rc cs_blob_remove(struct cs_blobs *b, const char *name, struct cs_err *err) CS_MUST_CHECK;
/* Creates a temporary file that has no name and never becomes a blob. The caller closes *fd. */
enum cs_rc cs_blob_temporary_file(struct cs_blobs *b, int *fd, struct cs_err *err) CS_MUST_CHECK;

/* Prepares to store a result that cannot be produced twice: checks that the store accepts writes,
 * and allocates 'size' bytes for a draft. The caller aborts the draft in every case. */
enum cs_rc cs_blob_reserve(struct cs_blobs *b, const char *name, uint64_t size,
                           struct cs_blob_draft *out, struct cs_err *err) CS_MUST_CHECK;
/* Stores 'bytes', which must not exceed the reserved size, under 'name'. If a remote store returns
 * CS_RETRY, the caller may repeat the call. The bytes are then also saved in the spool directory,
 * and are uploaded when the store is available again, even after a restart. */
enum cs_rc cs_blob_put_reserved(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                                struct cs_bytes bytes, struct cs_err *err) CS_MUST_CHECK;

/* --- uploads in pieces ------------------------------------------------------------------------ */

/* One process's access to a file that arrives in pieces, possibly at several processes. Initialize
 * draft.fd to -1. To receive a piece, call open, seek, and cs_blob_add on the draft. Then call save
 * if more pieces follow, or else join and commit. Always call close last. */
struct cs_blob_upload {
    struct cs_blob_draft draft;
    /* The other members belong to the store. */
    char id[CS_UUID_TEXT];
    uint64_t stored_bytes; /* the size that other processes see */
    uint64_t piece_offset; /* where this process's piece begins */
    bool has_piece;        /* the draft holds a piece that is not saved yet */
};

/* Opens the upload 'id', a UUID, and sets *size to the number of bytes received so far. If another
 * process writes at the same time, this function or cs_blob_upload_save may return CS_CONFLICT
 * ("upload.busy"). */
enum cs_rc cs_blob_upload_open(struct cs_blobs *b, const char *id, struct cs_blob_upload *out,
                               uint64_t *size, struct cs_err *err) CS_MUST_CHECK;
/* Begins a piece at 'offset', which must not exceed the size. Discards the bytes after it. */
enum cs_rc cs_blob_upload_seek(struct cs_blobs *b, struct cs_blob_upload *u, uint64_t offset,
                               struct cs_err *err) CS_MUST_CHECK;
/* Makes the piece visible to other processes. */
enum cs_rc cs_blob_upload_save(struct cs_blobs *b, struct cs_blob_upload *u,
                               struct cs_err *err) CS_MUST_CHECK;
/* Makes the draft hold the whole file, so that the caller can verify it. */
enum cs_rc cs_blob_upload_join(struct cs_blobs *b, struct cs_blob_upload *u,
                               struct cs_err *err) CS_MUST_CHECK;
/* Stores the joined file under 'name', and deletes the pieces. */
enum cs_rc cs_blob_upload_commit(struct cs_blobs *b, struct cs_blob_upload *u, const char *name,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Deletes all pieces. */
void cs_blob_upload_discard(struct cs_blobs *b, struct cs_blob_upload *u);
/* Tries to save an interrupted piece, and releases the upload. Accepts one that is not open. */
void cs_blob_upload_close(struct cs_blobs *b, struct cs_blob_upload *u);

/* --- reading ---------------------------------------------------------------------------------- */

struct cs_blob_info {
    uint64_t size;
    int64_t modified_ms; /* by the store's clock; may be rounded down to seconds */
};

/* Fills *out, which may be NULL, without reading the blob. */
enum cs_rc cs_blob_stat(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                        struct cs_err *err) CS_MUST_CHECK;
/* Appends the whole blob to 'out'. Returns CS_LIMIT if it exceeds the buffer's maximum. */
enum cs_rc cs_blob_get(struct cs_blobs *b, const char *name, struct cs_buf *out,
                       struct cs_err *err) CS_MUST_CHECK;
/* Fills the empty buffer 'out' with the start of the blob, up to the buffer's maximum. */
enum cs_rc cs_blob_get_start(struct cs_blobs *b, const char *name, struct cs_buf *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Returns a read-only descriptor of a regular file with the blob's contents, which child processes
 * can map. A remote store downloads the blob first. The caller closes *fd. */
enum cs_rc cs_blob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                        struct cs_err *err) CS_MUST_CHECK;

/* Reads a range of a blob in order, with constant memory and without a temporary file. */
struct cs_blob_stream;

/* Opens 'length' bytes from 'offset', which must lie within the size from cs_blob_stat. A remote
 * store sends no request before the first read. Close the stream before the store. */
enum cs_rc cs_blob_stream_open(struct cs_blobs *b, const char *name, uint64_t offset,
                               uint64_t length, struct cs_blob_stream **out,
                               struct cs_err *err) CS_MUST_CHECK;
/* Waits for data and reads up to 'max' bytes. Sets *got to 0 only at the end of the range. */
enum cs_rc cs_blob_stream_read(struct cs_blob_stream *s, void *out, size_t max, size_t *got,
                               struct cs_err *err) CS_MUST_CHECK;
/* Returns a new descriptor of the whole blob if it is a local file, for sendfile(2), or else -1. */
int cs_blob_stream_file(const struct cs_blob_stream *s);
/* Ends the transfer and frees 's', which may be NULL. */
void cs_blob_stream_close(struct cs_blob_stream *s);

/* Receives one blob of a listing. It may use the store. A result other than CS_OK ends the listing,
 * which then returns that result. */
typedef enum cs_rc cs_blob_visitor(void *ctx, const char *name, const struct cs_blob_info *info,
                                   struct cs_err *err);
/* Calls 'visit' for each blob whose name begins with 'prefix', in no particular order. The prefix
 * "" selects all, including the store's own files in "drafts/" and "unclaimed/", but no marker. */
enum cs_rc cs_blobs_list(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                         struct cs_err *err) CS_MUST_CHECK;

/* --- identity and self-check ------------------------------------------------------------------ */

/* Marks the store as belonging to 'installation', an ID from cs_installation_id. The marker is an
 * empty directory or object named ".installation-ID". One store may hold several markers. A remote
 * store that returns CS_RETRY writes the marker by itself when it is available. */
enum cs_rc cs_blobs_mark(struct cs_blobs *b, const char *installation,
                         struct cs_err *err) CS_MUST_CHECK;
/* Checks that the store has this installation's marker, and that this process can use the store. A
 * directory without any marker passes if cs_blobs_have_requests is true, because earlier versions
 * wrote no marker. Returns CS_RETRY with "blob.not_mounted", "blob.other_installation",
 * "blob.unconditional", "blob.store" or "disk.full". */
enum cs_rc cs_blobs_check(struct cs_blobs *b, const char *installation,
                          struct cs_err *err) CS_MUST_CHECK;
/* Returns true if the store holds no blob, like a mount point without its volume, or if it cannot
 * be listed. */
bool cs_blobs_empty(struct cs_blobs *b);
/* Returns true if the store has a folder that gateways or schedulers create for requests. Ignores
 * the folders that a signer creates by itself. */
bool cs_blobs_have_requests(struct cs_blobs *b);

/* --- sweeps ----------------------------------------------------------------------------------- */

/* Deletes the drafts, upload pieces and blobs in "levels/" that are older than 'max_age_ms', and
 * reserved drafts after 30 times that. Returns their number. */
int cs_blobs_sweep(struct cs_blobs *b, int64_t max_age_ms);

/* Marks a folder ("a/b") whose request may never be created, or renews the mark. The caller marks
 * the folder before each attempt to store its blobs. Returns CS_RETRY if a remote store is being
 * swept there. */
enum cs_rc cs_folder_mark(struct cs_blobs *b, const char *folder, struct cs_err *err) CS_MUST_CHECK;
/* Removes the mark once the request is certain. After a failure, the sweep removes it. */
void cs_folder_unmark(struct cs_blobs *b, const char *folder);
/* The decision about a folder with an old mark: decide later, keep it, or delete it. */
enum cs_folder_fate { CS_FOLDER_LATER, CS_FOLDER_OWNED, CS_FOLDER_FORSAKEN };
typedef enum cs_folder_fate cs_folder_classifier(void *ctx, const char *folder);
/* Calls 'classify' for each folder whose mark is older than 'age_ms', and deletes the blobs of the
 * forsaken ones. A blob that is marked and committed again meanwhile is kept. Returns the number of
 * deleted blobs. Several processes may sweep at once. */
int cs_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify, void *ctx);

/* --- PFX uploads ------------------------------------------------------------------------------ */

/* Stores an encrypted PFX file until a signer has imported it. It is named by the ID of its key
 * request, and lies in the folder "drafts", which backups leave out. */
enum cs_rc cs_pfx_upload_put(struct cs_blobs *b, const char *key_id, struct cs_bytes envelope,
                             struct cs_err *err) CS_MUST_CHECK;
/* Appends an upload to 'out'. Returns CS_NOT_FOUND if it is not in the store. */
enum cs_rc cs_pfx_upload_get(struct cs_blobs *b, const char *key_id, struct cs_buf *out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Deletes an upload if it exists. A failure is only logged, because the sweep tries again. */
void cs_pfx_upload_delete(struct cs_blobs *b, const char *key_id);
/* Deletes the uploads that were stored before 'before_ms'. */
void cs_pfx_uploads_sweep(struct cs_blobs *b, int64_t before_ms);
