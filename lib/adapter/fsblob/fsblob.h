/* Implements the artifact store (port/blobs.h) in a directory that all daemons share. New folders
 * get mode 2770 and new files 0660, whatever the umask, so that daemons with different users and
 * one common group can share the store. Existing folders and files keep their modes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/blobs.h"

/* Opens the store in 'directory', which is created if it is missing. */
enum cs_rc cs_blobs_open(const char *directory, struct cs_blobs **out,
                         struct cs_err *err) CS_MUST_CHECK;
/* As cs_blobs_open, but does not touch 'directory', which may not be mounted yet. */
enum cs_rc cs_blobs_attach(const char *directory, struct cs_blobs **out,
                           struct cs_err *err) CS_MUST_CHECK;
