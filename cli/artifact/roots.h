/* Loads trusted root certificates from a file.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "format/format.h"

/* Reads any number of PEM certificates, or one DER certificate, into the arena. They are trusted
 * for both signers and timestamps, as of the current time. Returns CS_INVALID ("roots.none") if
 * the file holds no certificate. */
enum cs_rc roots_read(const char *path, struct cs_arena *a, struct cs_roots *out,
                      struct cs_err *err) CS_MUST_CHECK;
