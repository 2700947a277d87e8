/* Finds Countersign's data files and helper programs relative to the running executable, so that an
 * installation works under any prefix and in the build tree.
 * SPDX-License-Identifier: Apache-2.0
 *
 *   PREFIX/bin/                   the programs that users and units start
 *   PREFIX/libexec/countersign/   countersign-keyd, countersign-parser and countersign-digest
 *   PREFIX/share/countersign/     web/, sql/, kafka/, prometheus/, grafana/ and examples/
 *
 * In the build tree, all programs are in bin/. The functions are thread-safe. */
#pragma once
#include "base/err.h"

#include <stddef.h>

/* An option's default that starts with this text names a file for cs_install_data_path. */
#define CS_DATA_DIRECTORY "PREFIX/share/countersign/"

/* Writes the absolute path of PREFIX/share/countersign/NAME to 'out'. It does not check that the
 * file exists. Returns CS_LIMIT if 'out' is too small, and CS_FATAL if /proc is not mounted. */
enum cs_rc cs_install_data_path(const char *name, char *out, size_t size,
                                struct cs_err *err) CS_MUST_CHECK;

/* Writes the absolute path of the program 'name', such as "countersign-parser", to 'out'. It
 * searches PREFIX/libexec/countersign, the directory of the running executable and PREFIX/bin, in
 * that order. Returns CS_NOT_FOUND if none of them has the program. */
enum cs_rc cs_install_program_path(const char *name, char *out, size_t size,
                                   struct cs_err *err) CS_MUST_CHECK;
