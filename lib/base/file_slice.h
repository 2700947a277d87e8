/* Provides file slices and spools. A slice (struct cs_file_slice) treats a range of an open file,
 * such as an archive entry, as a file of its own. A spool is a file that grows at its end and can
 * be read back; it holds entries that have to be extracted. Neither owns its descriptor.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/file.h"

/* A range of bytes in an open file. */
struct cs_file_slice {
    int fd;
    uint64_t at;   /* offset of the slice in the file */
    uint64_t size; /* in bytes */
};

/* Returns a slice of the whole file. It is empty if the file's size cannot be determined. */
struct cs_file_slice cs_file_slice_of(int fd);
/* Yields a pointer to a slice of the whole file, valid until the enclosing block ends. */
#define CS_WHOLE(fd) ((const struct cs_file_slice[]){cs_file_slice_of(fd)})
/* Reads exactly n bytes at 'offset' of the slice. Returns CS_INVALID "io.short" if the slice ends
 * before that. */
enum cs_rc cs_file_slice_read(const struct cs_file_slice *f, void *p, size_t n, uint64_t offset,
                              struct cs_err *err) CS_MUST_CHECK;
/* Calls cs_window_move() for n bytes at 'offset' of the slice. Returns CS_INVALID "io.short" if the
 * slice ends before that. */
enum cs_rc cs_file_slice_window(struct cs_window *w, const struct cs_file_slice *f, uint64_t offset,
                                size_t n, struct cs_err *err) CS_MUST_CHECK;
/* Returns a subrange of the slice, truncated at the slice's end. */
struct cs_file_slice cs_file_slice_within(const struct cs_file_slice *f, uint64_t offset,
                                          uint64_t size);

/* Returns the limit for the total extracted size of an archive of 'size' bytes. */
static inline uint64_t cs_unpacked_most(uint64_t size)
{
    return 8 * size + (UINT64_C(4) << 30);
}

/* A file that is appended to. To release bytes, lower 'end'; later appends overwrite them. */
struct cs_spool {
    int fd;
    uint64_t end;
    uint64_t max; /* limit for 'end'; 0 for no limit */
};
/* Yields a pointer to a spool that writes 'file' from its beginning. */
#define CS_SPOOL(file) ((struct cs_spool[]){{.fd = (file)}})
/* Appends n bytes. Returns CS_LIMIT "spool.full" beyond s->max, and CS_RETRY "disk.full" if the
 * disk is full. */
enum cs_rc cs_spool_add(struct cs_spool *s, const void *p, size_t n,
                        struct cs_err *err) CS_MUST_CHECK;
/* Overwrites n existing bytes at 'offset'. It does not change s->end. */
enum cs_rc cs_spool_put(const struct cs_spool *s, uint64_t offset, const void *p, size_t n,
                        struct cs_err *err) CS_MUST_CHECK;
/* Appends a copy of a slice. Fails like cs_spool_add(), or if the slice cannot be read. */
enum cs_rc cs_spool_copy(struct cs_spool *s, const struct cs_file_slice *from,
                         struct cs_err *err) CS_MUST_CHECK;
/* Returns the slice that was appended since s->end had the value 'from'. */
struct cs_file_slice cs_spool_since(const struct cs_spool *s, uint64_t from);
