/* Maps browser URLs to the files of the web application, and renders errors as HTML. Does no
 * I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* Returns the built file that serves 'path', such as "/app.html", or 'path' itself if it is not
 * a page. The application does its own routing, so a browser gets it for every path that does
 * not name a file. Other clients still get 404 for unknown paths. */
const char *web_routes_file(const char *path, bool browser);

/* Returns whether 'path' is in the manual. If so, it writes the name of the built file to 'out':
 * "/manual/reference/cli" is served by "/manual/reference/cli.html". Returns false if the name is
 * longer than 'size'. */
bool web_routes_manual_file(const char *path, char *out, size_t size);

/* Returns whether an Accept header comes from a browser. It tests for XHTML, because some HTTP
 * libraries accept HTML by default. */
bool web_routes_is_browser(const char *accept);

/* An error to show in a browser. 'code' (which may be NULL) and 'trace' are for the operator. */
struct web_routes_error {
    const char *title;
    const char *detail;
    const char *code;
    const char *trace;
};

/* Appends a complete HTML page for the error to 'out', with all texts escaped. */
enum cs_rc web_routes_error_page(const struct web_routes_error *p, struct cs_buf *out,
                                 struct cs_err *err) CS_MUST_CHECK;
