/* Writes output to a path that the user named, so that the file appears complete or not at all. A
 * destination that is not a regular file is written to and never replaced.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

#include <stdbool.h>
#include <sys/types.h>

/* The size of a path buffer. */
enum { CS_OUTPUT_PATH = 4096 };
/* The error code for a destination that cannot be opened or written. Its class is CS_RETRY. */
#define CS_OUTPUT_FAILED "file.write"

/* An output in progress. The caller writes to 'fd', a temporary file called the draft. */
struct cs_atomic_output {
    char path[CS_OUTPUT_PATH];  /* the destination, with symbolic links resolved */
    char draft[CS_OUTPUT_PATH]; /* the draft's path, in the same directory; "" if it is unlinked */
    int fd;                     /* the draft, open for reading and writing */
    int into; /* the device, pipe, socket or descriptor to copy the draft to, or -1 */
};

/* Opens a draft for 'path'. If the path is a regular file or does not exist, the draft is created
 * with 'mode' and will be renamed to it. If it is a device, a pipe, a socket or a descriptor of
 * this process (/dev/stdout), the draft will be copied to it. After success, call
 * cs_output_end(). */
enum cs_rc cs_atomic_output_begin(struct cs_atomic_output *o, const char *path, mode_t mode,
                                  struct cs_err *err) CS_MUST_CHECK;

/* Finishes the output and always closes its descriptors. If 'good' is true, moves or copies the
 * draft to the destination; a regular file is also synced to disk. If it is false, discards the
 * draft and leaves the destination unchanged. */
enum cs_rc cs_atomic_output_end(struct cs_atomic_output *o, bool good,
                                struct cs_err *err) CS_MUST_CHECK;

/* Follows the symbolic links in the last component of 'path' and stores the result, which need not
 * exist, in 'out'. Sets *descriptor to the number of the descriptor of this process that the path
 * names, or to -1. Returns CS_INVALID if there are too many links. */
enum cs_rc cs_atomic_output_follow(const char *path, char out[CS_OUTPUT_PATH], int *descriptor,
                                   struct cs_err *err) CS_MUST_CHECK;
