/* Normalizes and compares repository addresses; see repository.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "repository.h"

#include <string.h>
#include <strings.h>

struct piece {
    const char *text;
    size_t len;
};

struct location {
    struct piece host; /* empty if the address has none */
    struct piece path;
};

static struct piece path_of(const char *text)
{
    struct piece p = {.text = text + strspn(text, ":/")};
    p.len = strlen(p.text);
    while (p.len > 0 && (p.text[p.len - 1] == '/' || p.text[p.len - 1] == ' '))
        p.len--;
    if (p.len > 4 && strncasecmp(p.text + p.len - 4, ".git", 4) == 0)
        p.len -= 4;
    return p;
}

/* Returns whether the text has the form OWNER/NAME. */
static bool is_bare(struct piece p)
{
    const size_t owner = strcspn(p.text, "/:@");
    return owner < p.len && p.text[owner] == '/' &&
           memchr(p.text + owner + 1, '/', p.len - owner - 1) == NULL;
}

static struct location parse_location(const char *text)
{
    text += strspn(text, " ");
    const char *scheme = strstr(text, "://");
    if (is_bare(path_of(text)))
        return (struct location){.host = {"", 0}, .path = path_of(text)};
    const char *host = scheme == NULL ? text : scheme + 3;
    const char *user = memchr(host, '@', strcspn(host, "/"));
    host = user == NULL ? host : user + 1;
    host += strncasecmp(host, "www.", 4) == 0 ? 4 : 0;
    const size_t len = strcspn(host, ":/");
    return (struct location){.host = {host, len},
                             .path = path_of(host + (scheme == NULL ? len : strcspn(host, "/")))};
}

static bool equal_nocase(struct piece a, struct piece b)
{
    return a.len == b.len && strncasecmp(a.text, b.text, a.len) == 0;
}

bool repository_same(const char *written, const char *url)
{
    const struct location a = parse_location(written);
    const struct location b = parse_location(url);
    return a.path.len > 0 && equal_nocase(a.path, b.path) &&
           (a.host.len == 0 || equal_nocase(a.host, b.host));
}
