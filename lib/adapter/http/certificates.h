/* Defines the options that turn an HTTP server into an HTTPS server.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* Paths of PEM files. Without a certificate, the server speaks plain HTTP. The server reloads
 * the files when they change: new connections use the new files, and existing connections are
 * not affected. If the new files do not match each other, the old ones stay in use. */
struct http_tls_options {
    const char *certificate; /* the server certificate and its chain */
    const char *key;
    const char *client_ca_file; /* CAs that may issue client certificates */
    const char *crl_file;       /* list of revoked client certificates */
    bool client_required;       /* if false, a client certificate is optional */
};
