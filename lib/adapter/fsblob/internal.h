/* Declares what the source files of the file system store share. The store's directory is its
 * 'location'.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"
#include "port/blobs_adapter.h"

enum { BLOB_PATH = CS_BLOB_PATH_SIZE };

/* Writes the file system path of the blob or folder 'name' to 'out'. Returns CS_INVALID
 * ("blob.name") if 'name' is not a valid blob name. */
enum cs_rc cs_blob_path(const struct cs_blobs *b, const char *name, char out[BLOB_PATH],
                        struct cs_err *err) CS_MUST_CHECK;

/* Creates the folder 'path' in the store, and any missing parent, with the store's modes. */
enum cs_rc cs_fsblob_make_folder(const struct cs_blobs *b, const char *path,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Opens the file 'path' for reading and writing, and creates it with the store's mode if it is
 * missing. 'flags' is 0 or O_EXCL. Returns the descriptor, or -1 with errno set. */
int cs_fsblob_create_file(const char *path, int flags);

/* The following functions are members of struct cs_blob_operations. */
enum cs_rc cs_fsblob_stat(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                          struct cs_err *err);
enum cs_rc cs_fsblob_get(struct cs_blobs *b, const char *name, struct cs_buf *out,
                         struct cs_err *err);
enum cs_rc cs_fsblob_get_start(struct cs_blobs *b, const char *name, struct cs_buf *out,
                               struct cs_err *err);
enum cs_rc cs_fsblob_open(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                          struct cs_err *err);
enum cs_rc cs_fsblob_stream_open(struct cs_blobs *b, const char *name, uint64_t offset,
                                 uint64_t length, struct cs_blob_stream **out, struct cs_err *err);
enum cs_rc cs_fsblob_list(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                          struct cs_err *err);
enum cs_rc cs_fsblob_mark(struct cs_blobs *b, const char *installation, struct cs_err *err);
enum cs_rc cs_fsblob_check(struct cs_blobs *b, const char *installation, struct cs_err *err);
bool cs_fsblob_has_entry(struct cs_blobs *b, bool (*matches)(const char *name));
enum cs_rc cs_fsblob_folder_mark(struct cs_blobs *b, const char *mark, struct cs_err *err);
int cs_fsblob_folders_sweep(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify,
                            void *ctx);
