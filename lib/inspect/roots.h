/* Loads the trusted root certificates against which an artifact's existing signatures are
 * validated, and reloads them when their files change. roots_now is thread-safe.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

struct roots;

/* Loads the roots. 'trusted' is a file or folder of PEM or DER certificates; "" selects the
 * system's trust store. 'stamp_file' holds the roots of TSAs and may be "". Returns CS_INVALID
 * with the code "signer.trusted_roots" or "tsa.ca_file" if that location yields no certificate.
 * An unreadable file or PEM block is logged and skipped. */
enum cs_rc roots_open(const char *trusted, const char *stamp_file, struct roots **out,
                      struct cs_err *err) CS_MUST_CHECK;
/* Frees 'r', which may be NULL. */
void roots_close(struct roots *r);

/* Sets *fd to a sealed memory file with a cs.signer.Roots message, for a parser child to read.
 * The caller closes *fd. Changed files are reloaded first; if that fails, the previous roots
 * stay in use. */
enum cs_rc roots_now(struct roots *r, int *fd, struct cs_err *err) CS_MUST_CHECK;
