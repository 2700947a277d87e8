/* Provides HTTPS for a libmicrohttpd server. Reloads certificates while the server runs, and
 * verifies client certificates.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/http/certificates.h"
#include "base/err.h"

#include <microhttpd.h>
#include <stdbool.h>

struct http_tls;

/* Returns true if 'o' names a certificate or a key, which means that the server must use TLS. */
bool http_tls_wanted(const struct http_tls_options *o);
/* Loads the files named in 'o', which is copied. Returns CS_INVALID ("tls.files") with the name
 * of a file that cannot be used. The caller releases *out with http_tls_close. */
enum cs_rc http_tls_open(const struct http_tls_options *o, struct http_tls **out,
                         struct cs_err *err) CS_MUST_CHECK;
/* Frees 't', which may be NULL. Call it only after the server has stopped. */
void http_tls_close(struct http_tls *t);

/* The size of the array that http_tls_items fills. */
enum { HTTP_TLS_ITEMS = 4 };

/* Fills the server's MHD_OPTION_ARRAY for use with MHD_USE_TLS. The options allow TLS 1.2 and
 * 1.3. If 't' is NULL, the array is empty. 't' must outlive the server. */
void http_tls_items(struct http_tls *t, struct MHD_OptionItem items[HTTP_TLS_ITEMS]);
/* Handles MHD_OPTION_NOTIFY_CONNECTION: gives a new connection the current credentials, and
 * releases them when it closes. 'ctx' is the struct http_tls, or NULL for plain HTTP.
 * Thread-safe. */
void http_tls_connection(void *ctx, struct MHD_Connection *connection, void **state,
                         enum MHD_ConnectionNotificationCode code);
