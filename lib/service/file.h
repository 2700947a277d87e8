/* Reads a daemon's options from a YAML file. Most callers need service/options.h instead.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* One option, with its full dotted name ("kafka.bootstrap") however the file nests it. The
 * strings are valid only during the callback. */
struct file_option {
    const char *name;
    const char *value; /* NULL for null or ~, which means not set */
    bool blank;        /* nothing follows the colon; 'value' is "" */
    const char *where; /* "FILE:LINE" */
    size_t line;
};

/* Reads the file 'path'. Calls 'on_option' for every option, and 'on_error' for every problem
 * with its location, the option's name and a description. Returns false if the file cannot be
 * read or is not a YAML mapping, so that its contents are unknown. An empty file is valid. */
bool file_read(const char *path, void (*on_option)(void *ctx, const struct file_option *o),
               void (*on_error)(void *ctx, const char *where, const char *name, const char *what),
               void *ctx);
