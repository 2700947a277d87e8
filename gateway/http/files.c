/* The web application's files, under a strict content security policy, and the description of the
 * API. SPDX-License-Identifier: Apache-2.0 */
#include "answer.h"
#include "base/str.h"
#include "core/web_routes.h"
#include "handlers.h"
#include "openapi_yaml.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct {
    const char *ending;
    const char *type;
} types[] = {{".html", "text/html; charset=utf-8"},
             {".js", "text/javascript; charset=utf-8"},
             {".css", "text/css; charset=utf-8"},
             {".svg", "image/svg+xml"},
             {".woff2", "font/woff2"},
             {".png", "image/png"}};

static const char *type_of(const char *path)
{
    const size_t n = strlen(path);
    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
        const size_t k = strlen(types[i].ending);
        if (n > k && strcmp(path + n - k, types[i].ending) == 0)
            return types[i].type;
    }
    return NULL;
}

/* Letters, digits and a few signs; no "..", nothing hidden. */
static bool harmless(const char *path)
{
    return path[0] == '/' && strstr(path, "..") == NULL && strstr(path, "/.") == NULL &&
           strspn(path, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-") ==
               strlen(path);
}

/* A regular file of the directory, or -1. */
static int open_file(const char *directory, const char *path, const char *ending, struct stat *st)
{
    char full[1024];
    if (cs_strf(full, sizeof(full), NULL, "%s%s%s", directory, path, ending) != CS_OK)
        return -1;
    const int fd = open(full, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (fd < 0 || (fstat(fd, st) == 0 && S_ISREG(st->st_mode)))
        return fd;
    close(fd);
    return -1;
}

/* The build writes each file compressed, too. */
static int open_compressed(struct call *c, const char *directory, const char *path, struct stat *st)
{
    const char *accepted = http_header(c->http, "Accept-Encoding");
    const int fd = accepted != NULL && strstr(accepted, "gzip") != NULL
                       ? open_file(directory, path, ".gz", st)
                       : -1;
    if (fd >= 0)
        http_reply_header(c->http, "Content-Encoding", "gzip");
    return fd;
}

void handle_static_file(struct call *c)
{
    const char *directory = cs_option_text(c->g->options, "web.directory");
    const bool browser = web_routes_is_browser(http_header(c->http, "Accept"));
    char page[256];
    const char *path = web_routes_manual_file(http_path(c->http), page, sizeof(page))
                           ? page
                           : web_routes_file(http_path(c->http), browser);
    struct stat st;
    const char *type = type_of(path);
    const bool known = directory[0] != '\0' && type != NULL && harmless(path);
    int fd = known ? open_compressed(c, directory, path, &st) : -1;
    if (known && fd < 0)
        fd = open_file(directory, path, "", &st);
    if (fd < 0) {
        answer_problem(c, 404, "route", NULL, "page not found");
        return;
    }
    http_reply_header(c->http, "Vary", "Accept-Encoding");
    answer_page_headers(c, cs_str_starts(path, "/assets/") ? "public, max-age=31536000, immutable"
                                                           : "no-store");
    http_reply_file(c->http, 200, type, fd, 0, (uint64_t)st.st_size);
}

void handle_openapi(struct call *c)
{
    http_reply_header(c->http, "Cache-Control", "no-cache");
    http_reply_header(c->http, "X-Content-Type-Options", "nosniff");
    http_reply(c->http, 200, "application/yaml", cs_bytes(openapi_yaml, openapi_yaml_len));
}
