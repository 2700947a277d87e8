/* Parses RFC 3161 responses and timestamp tokens as real TSAs send them. OpenSSL's timestamp
 * functions use its PKCS #7 parser, which rejects a token whose certificate set holds anything but
 * X.509 certificates. Some TSA hardware adds an attribute certificate. That set is not signed, so
 * such entries can be dropped for verification.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <openssl/ts.h>

/* Splits a TimeStampResp. Sets *status, which the caller frees, and appends the token's exact
 * bytes to *token. Appends nothing if there is no token. Returns CS_INVALID if 'answer' is not a
 * TimeStampResp. */
enum cs_rc cs_timestamp_response_parse(struct cs_bytes answer, TS_STATUS_INFO **status,
                                       struct cs_buf *token, struct cs_err *err) CS_MUST_CHECK;

/* Parses 'token' for OpenSSL's functions, dropping certificates and revocation lists that are
 * not X.509. Embed the original bytes in a signature, not this result. Returns NULL if 'token'
 * is not a SignedData. The caller frees the result. */
PKCS7 *cs_timestamp_token_parse(struct cs_bytes token);
