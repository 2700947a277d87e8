/* Matches paths against route_table.h; see route.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "route.h"

#include "base/str.h"
#include "config/fields.h"

#include <string.h>
#include <strings.h>

enum { MAX_SEGMENTS = 8, MAX_SEGMENT = 64 };

struct row {
    const char *method;
    const char *path;
    enum route_id id;
};

static const struct row rows[] = {
#define ROUTE(method, path, id, ...) {method, path, id},
#include "route_table.h"
};

struct segment {
    const char *text;
    size_t len;
};

static size_t split(const char *path, struct segment out[MAX_SEGMENTS + 1])
{
    size_t n = 0;
    while (*path == '/')
        path++;
    while (*path != '\0' && n <= MAX_SEGMENTS) {
        out[n].text = path;
        out[n].len = strcspn(path, "/");
        path += out[n].len;
        n++;
        if (*path == '/')
            path++;
    }
    return n;
}

static bool take_id(const struct segment *s, char out[CS_UUID_TEXT])
{
    char text[MAX_SEGMENT];
    if (s->len >= sizeof(text))
        return false;
    memcpy(text, s->text, s->len);
    text[s->len] = '\0';
    return cs_uuid_parse(text, out, NULL) == CS_OK;
}

static bool take_name(const struct segment *s, char out[ROUTE_NAME])
{
    if (s->len >= ROUTE_NAME || strspn(s->text, "abcdefghijklmnopqrstuvwxyz0123456789._-") < s->len)
        return false;
    memcpy(out, s->text, s->len);
    out[s->len] = '\0';
    return true;
}

/* People and tokens have routes of their own, but for their history. */
static bool is_own(const struct cs_kind *k)
{
    return k == cs_kind_at("Users") || k == cs_kind_at("Tokens");
}

static bool take_kind(const struct segment *s, bool history, const struct cs_kind **out)
{
    char name[MAX_SEGMENT];
    if (s->len >= sizeof(name))
        return false;
    memcpy(name, s->text, s->len);
    name[s->len] = '\0';
    *out = cs_kind_at(name);
    /* There is one organisation. */
    return *out != NULL && (*out)->parent != 0 && (history || !is_own(*out));
}

/* False: it is another route. */
static bool take(const struct row *row, const struct segment *want, const struct segment *have,
                 struct route *out)
{
    switch (want->len == 1 ? want->text[0] : ' ') {
    case '@':
        out->bad_id = !take_id(have, out->organization) || out->bad_id;
        return true;
    case '#':
        out->bad_id = !take_id(have, out->request) || out->bad_id;
        return true;
    case '$':
        out->bad_id = !take_name(have, out->pool) || out->bad_id;
        return true;
    case '%':
        return take_kind(have, row->id == ROUTE_ACTIVITY, &out->kind);
    default:
        return want->len == have->len && strncasecmp(want->text, have->text, want->len) == 0;
    }
}

static bool matches(const struct row *row, const struct segment *have, size_t n, struct route *out)
{
    struct segment want[MAX_SEGMENTS + 1];
    bool fits = split(row->path, want) == n;
    for (size_t i = 0; i < n && fits; i++)
        fits = take(row, &want[i], &have[i], out);
    return fits;
}

static bool method_fits(const struct row *row, const char *method)
{
    return strcmp(row->method, method) == 0 ||
           (strcmp(row->method, "GET") == 0 && strcmp(method, "HEAD") == 0);
}

/* A path with a word where an id could stand is that word's route, if there is one. */
static bool better(const struct route *a, const struct route *b)
{
    return b->id == ROUTE_NONE || (b->wrong_method && !a->wrong_method) ||
           (a->wrong_method == b->wrong_method && b->bad_id && !a->bad_id);
}

struct route route_find(const char *method, const char *path)
{
    struct segment have[MAX_SEGMENTS + 1];
    struct route best = {.id = ROUTE_NONE};
    const size_t n = split(path, have);
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct route r = {.id = rows[i].id, .row = i};
        if (n > MAX_SEGMENTS || !matches(&rows[i], have, n, &r))
            continue;
        r.wrong_method = !method_fits(&rows[i], method);
        if (better(&r, &best))
            best = r;
    }
    const bool reads = strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0;
    const bool api = n > 0 && have[0].len == 3 && strncasecmp(have[0].text, "api", 3) == 0;
    if (best.id == ROUTE_NONE && reads && !api)
        best.id = ROUTE_FILE;
    return best;
}

void route_methods(const char *path, char out[ROUTE_METHODS])
{
    static const char *const methods[] = {"GET", "HEAD", "POST", "PUT", "DELETE"};
    out[0] = '\0';
    for (size_t i = 0; i < sizeof(methods) / sizeof(methods[0]); i++) {
        const struct route r = route_find(methods[i], path);
        if (r.id != ROUTE_NONE && !r.wrong_method)
            cs_ignore(cs_strf(out + strlen(out), ROUTE_METHODS - strlen(out), NULL, "%s%s",
                              out[0] == '\0' ? "" : ", ", methods[i]),
                      "all of them fit");
    }
}
