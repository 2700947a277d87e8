/* Maps browser URLs to files and renders error pages; see web_routes.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "web_routes.h"

#include "base/buf.h"
#include "base/str.h"

#include <string.h>
#include <strings.h>

/* A dot marks a file only at the top level, because page paths may contain one:
 * /stop/token/ci/build.1 */
static bool is_file(const char *path)
{
    return strncasecmp(path, "/assets/", 8) == 0 ||
           (strchr(path, '.') != NULL && strchr(path + 1, '/') == NULL);
}

const char *web_routes_file(const char *path, bool browser)
{
    static const struct {
        const char *path; /* exact paths; those under /web/ are matched below */
        const char *file;
    } pages[] = {{"/decide", "/decide.html"}, {"/", "/app.html"},      {"/account", "/app.html"},
                 {"/signin", "/app.html"},    {"/setup", "/app.html"}, {"/profile", "/app.html"}};
    size_t len = strlen(path);
    while (len > 1 && path[len - 1] == '/')
        len--;
    for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
        if (strlen(pages[i].path) == len && strncasecmp(pages[i].path, path, len) == 0)
            return pages[i].file;
    }
    return strncasecmp(path, "/web/", 5) == 0 || (browser && !is_file(path)) ? "/app.html" : path;
}

bool web_routes_manual_file(const char *path, char *out, size_t size)
{
    static const char root[] = "/manual";
    size_t len = strlen(path);
    if (strcmp(path, root) != 0 && !cs_str_starts(path, "/manual/"))
        return false;
    while (path[len - 1] == '/')
        len--;
    const char *dot = strrchr(path, '.');
    const char *ending = ".html";
    if (len == strlen(root))
        ending = "/index.html";
    else if (dot != NULL && (strcmp(dot, ".png") == 0 || strcmp(dot, ".css") == 0))
        ending = "";
    return len < size && cs_strf(out, size, NULL, "%.*s%s", (int)len, path, ending) == CS_OK;
}

bool web_routes_is_browser(const char *accept)
{
    return accept != NULL && strstr(accept, "application/xhtml+xml") != NULL;
}

enum cs_rc web_routes_error_page(const struct web_routes_error *p, struct cs_buf *out,
                                 struct cs_err *err)
{
    const struct {
        const char *markup;
        const char *text;
    } parts[] = {
        {"<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">"
         "<title>",
         p->title},
        {" \xC2\xB7 Countersign</title><link rel=\"icon\" href=\"/countersign.svg\">"
         "<link rel=\"stylesheet\" href=\"/problem.css\"></head><body><main><h1>",
         p->title},
        {"</h1><p>", p->detail},
        {"</p><p><a href=\"/\">Go to Countersign</a></p><p><small>Details for your operator: ",
         p->code == NULL ? "" : p->code},
        {" ", p->trace},
        {"</small></p></main></body></html>\n", ""}};
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        CS_TRY(cs_buf_add_str(out, parts[i].markup, err));
        CS_TRY(cs_buf_add_html(out, parts[i].text, err));
    }
    return CS_OK;
}
