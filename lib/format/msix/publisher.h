/* Compares the publisher of an app package with a signing certificate. Windows installs a package
 * only if the publisher in its manifest is the subject of the certificate that signed it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* Appends the subject of the DER 'certificate' to 'out' in Windows' notation, which a manifest must
 * use. Returns CS_INVALID if the certificate cannot be parsed. */
enum cs_rc cs_msix_subject(struct cs_bytes certificate, struct cs_buf *out,
                           struct cs_err *err) CS_MUST_CHECK;
/* Checks that 'publisher', the version value "Publisher" from inspection, matches the subject of
 * the DER 'certificate'. If not, returns CS_INVALID ("msix.publisher") with both names in the
 * message. */
enum cs_rc cs_msix_publisher_check(const char *publisher, struct cs_bytes certificate,
                                   struct cs_err *err) CS_MUST_CHECK;
