/* Checks that a directory is the installation's artifact store, and that it works.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/fsblob/fsblob.h"

/* Marks the store as belonging to 'installation', an ID from cs_installation_id. The marker is the
 * empty directory ".installation-ID". One store may hold markers of several installations. */
enum cs_rc cs_blobs_mark(const struct cs_blobs *b, const char *installation,
                         struct cs_err *err) CS_MUST_CHECK;

/* Returns true if the store has a directory that gateways or schedulers create for requests.
 * Ignores lost+found and the directories that a signer creates by itself. */
bool cs_blobs_have_requests(const struct cs_blobs *b);

/* Checks that the store has this installation's marker. A store without any marker passes if
 * cs_blobs_have_requests is true, because earlier versions wrote no marker. Then creates, links,
 * writes, reads and maps a temporary file. Returns CS_RETRY with "blob.not_mounted",
 * "blob.other_installation", "blob.store" or "disk.full". Thread-safe. */
enum cs_rc cs_blobs_check(struct cs_blobs *b, const char *installation,
                          struct cs_err *err) CS_MUST_CHECK;
