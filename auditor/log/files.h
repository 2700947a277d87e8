/* Files that must be durable together: written at once, made durable by one call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

enum { FILES_PATH = 512, FILES_DIRTY = 64, FILES_LATER = 128 };

/* Written, and not under its name yet. */
struct files_later {
    char path[FILES_PATH];
    int fd;
};

struct files {
    char root[256];
    char dirty[FILES_DIRTY][FILES_PATH]; /* directories whose entries are not durable yet */
    size_t n_dirty;
    struct files_later later[FILES_LATER];
    size_t n_later;
};

/* Writes root/name: a temporary file, fsync, rename; the directory follows with files_sync (or
 * before, when many are waiting). Directories are created. CS_RETRY (I/O). */
enum cs_rc files_put(struct files *f, const char *name, struct cs_bytes bytes,
                     struct cs_err *err) CS_MUST_CHECK;
enum cs_rc files_sync(struct files *f, struct cs_err *err) CS_MUST_CHECK;
/* The same for many that nobody reads soon: they get their names with the next files_sync, which
 * makes all of them durable for little more than one. files_exists knows them. */
enum cs_rc files_put_later(struct files *f, const char *name, struct cs_bytes bytes,
                           struct cs_err *err) CS_MUST_CHECK;
void files_done(struct files *f);
/* CS_NOT_FOUND, CS_RETRY. */
enum cs_rc files_get(const struct files *f, const char *name, struct cs_buf *out,
                     struct cs_err *err) CS_MUST_CHECK;
/* What a process that died, or a copy of a log in use, left of files that were being written
 * (base/atomic_output.h). */
void files_remove_drafts(const struct files *f);
bool files_exists(const struct files *f, const char *name);
/* Removes the directory root/name and the files in it, as far as possible. */
void files_remove_directory(const struct files *f, const char *name);
