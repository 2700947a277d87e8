/* Declares what an adapter of the artifact store implements, and the naming rules that all adapters
 * share. Only adapters include this header.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/blobs.h"

#define CS_BLOB_MARKER ".installation-"
#define CS_BLOB_MARKS "unclaimed/"

enum { CS_BLOB_FOLDER_SIZE = 128 };

/* The first member of an adapter's stream. */
struct cs_blob_stream {
    int file; /* the whole blob if it is a local file, or else -1; the adapter closes it */
    enum cs_rc (*read)(struct cs_blob_stream *s, void *out, size_t max, size_t *got,
                       struct cs_err *err);
    void (*close)(struct cs_blob_stream *s);
};

/* Each operation implements the function of blobs.h with the same name. blobs.c has validated the
 * names and upload IDs, and passes no NULL for 'existed' or for the result of 'stat'. */
struct cs_blob_operations {
    void (*close)(struct cs_blobs *b);
    enum cs_rc (*begin)(struct cs_blobs *b, struct cs_blob_draft *out, struct cs_err *err);
    enum cs_rc (*commit)(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                         bool *existed, struct cs_err *err);
    enum cs_rc (*put)(struct cs_blobs *b, const char *name, struct cs_bytes bytes, bool *existed,
                      struct cs_err *err);
    enum cs_rc (*share)(struct cs_blobs *b, const char *from, const char *to, struct cs_err *err);
    enum cs_rc (*remove)(struct cs_blobs *b, const char *name, struct cs_err *err);
    enum cs_rc (*reserve)(struct cs_blobs *b, const char *name, uint64_t size,
                          struct cs_blob_draft *out, struct cs_err *err);
    enum cs_rc (*put_reserved)(struct cs_blobs *b, struct cs_blob_draft *d, const char *name,
                               struct cs_bytes bytes, struct cs_err *err);

    /* Opens u->draft and sets u->stored_bytes for the upload u->id. */
    enum cs_rc (*upload_open)(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err);
    /* These three are NULL if the draft itself is the file that all processes share. */
    enum cs_rc (*upload_save)(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err);
    enum cs_rc (*upload_join)(struct cs_blobs *b, struct cs_blob_upload *u, struct cs_err *err);
    void (*upload_delete_pieces)(struct cs_blobs *b, const struct cs_blob_upload *u);

    enum cs_rc (*stat)(struct cs_blobs *b, const char *name, struct cs_blob_info *out,
                       struct cs_err *err);
    enum cs_rc (*get)(struct cs_blobs *b, const char *name, struct cs_buf *out, struct cs_err *err);
    enum cs_rc (*get_start)(struct cs_blobs *b, const char *name, struct cs_buf *out,
                            struct cs_err *err);
    enum cs_rc (*open)(struct cs_blobs *b, const char *name, int *fd, uint64_t *size,
                       struct cs_err *err);
    enum cs_rc (*stream_open)(struct cs_blobs *b, const char *name, uint64_t offset,
                              uint64_t length, struct cs_blob_stream **out, struct cs_err *err);
    enum cs_rc (*list)(struct cs_blobs *b, const char *prefix, cs_blob_visitor *visit, void *ctx,
                       struct cs_err *err);

    enum cs_rc (*mark)(struct cs_blobs *b, const char *installation, struct cs_err *err);
    enum cs_rc (*check)(struct cs_blobs *b, const char *installation, struct cs_err *err);
    /* Returns whether a name at the top level matches; false if the store cannot be listed. */
    bool (*has_entry)(struct cs_blobs *b, bool (*matches)(const char *name));

    int (*sweep)(struct cs_blobs *b, int64_t max_age_ms);
    /* 'mark' is the name of the folder's mark, from cs_folder_mark_name. */
    enum cs_rc (*folder_mark)(struct cs_blobs *b, const char *mark, struct cs_err *err);
    int (*folders_sweep)(struct cs_blobs *b, int64_t age_ms, cs_folder_classifier *classify,
                         void *ctx);
};

/* The first member of an adapter's store. */
struct cs_blobs {
    const struct cs_blob_operations *operations;
    bool remote;
    char location[256];
    char draft_directory[300];
};

/* Returns CS_INVALID ("blob.name") if 'name' is not a valid name for a blob or a folder. */
enum cs_rc cs_blob_validate_name(const char *name, struct cs_err *err) CS_MUST_CHECK;
/* Writes the name of the mark of folder A/B, which is "unclaimed/A_B". */
enum cs_rc cs_folder_mark_name(const char *folder, char out[CS_BLOB_PATH_SIZE],
                               struct cs_err *err) CS_MUST_CHECK;
/* Converts the file name "A_B" of a mark to its folder. Returns false for any other name. */
bool cs_folder_of_mark(const char *file_name, char out[CS_BLOB_FOLDER_SIZE]);
/* Returns whether a name at the top level is the marker of an installation. */
bool cs_blob_is_marker(const char *name);
