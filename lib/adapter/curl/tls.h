/* Provides the TLS settings and TLS error messages for every libcurl client, such as mail,
 * timestamps, the command line's API calls and the audit log reader.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/tls.h"

#include <curl/curl.h>

/* Configures 'c' to require TLS 1.2 or later, to verify the server's certificate and host name,
 * and to use the CA, CRL, certificate and key files of 't'. t->on is ignored, and libcurl copies
 * the paths. 'verify' is false only in test builds that disable the caller's guard. */
void cs_curl_tls(CURL *c, const struct cs_tls *t, bool verify);

/* Returns true if TLS caused a transfer to fail with 'code'. In that case, fills *err with 'rc',
 * the code "tls.refused" and a message made of 'link', libcurl's error text and advice. 'link'
 * names the peer, for example "the relay smtp://...". 'detail' is libcurl's error buffer and may
 * be "". */
bool cs_curl_refused(CURLcode code, const char *detail, const char *link, enum cs_rc rc,
                     struct cs_err *err);

/* Returns a static hint to append to the message of a failure that cs_curl_refused did not
 * recognize. With TLS 1.3, a server that requires a client certificate may simply close the
 * connection after the handshake. Returns "" if that cannot be the cause of 'code'. */
const char *cs_curl_cut(CURLcode code, const struct cs_tls *t);
