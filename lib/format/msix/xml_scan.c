/* Scans the XML of app packages for elements and attributes. The XML must be UTF-8 and have no
 * DOCTYPE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "msix.h"

#include "base/str.h"

#include <stdlib.h>
#include <string.h>

static const char space[] = " \t\r\n";

/* Returns the position after the next occurrence of 'end', or NULL. */
static const char *skip_past(const char *at, const char *end)
{
    const char *found = strstr(at, end);
    return found == NULL ? NULL : found + strlen(end);
}

/* Skips a comment, processing instruction or CDATA section. Returns NULL if it is unterminated or
 * is a DOCTYPE, which could change the meaning of what follows. */
static const char *skip_markup(const char *at)
{
    if (strncmp(at, "<!--", 4) == 0)
        return skip_past(at + 4, "-->");
    if (strncmp(at, "<![CDATA[", 9) == 0)
        return skip_past(at + 9, "]]>");
    return at[1] == '?' ? skip_past(at + 2, "?>") : NULL;
}

/* Returns the '>' that closes a tag, ignoring any in quoted values, or NULL. */
static const char *tag_end(const char *at)
{
    for (at += strcspn(at, "<>\"'"); *at == '"' || *at == '\''; at += strcspn(at, "<>\"'")) {
        at = strchr(at + 1, *at);
        if (at == NULL)
            return NULL;
        at++;
    }
    return *at == '>' ? at : NULL;
}

static bool has_namespace(const struct msix_tag *t)
{
    const char *at = t->from;
    while ((at = strstr(at, "xmlns")) != NULL && at < t->to) {
        if (at > t->from && strchr(space, at[-1]) != NULL)
            return true;
        at++;
    }
    return false;
}

static void read_tag(struct msix_xml_scanner *t, const char *end, struct msix_tag *out)
{
    const char *name = t->at + 1;
    const char *colon = name + strcspn(name, ": \t\r\n/>");
    const size_t prefix = *colon == ':' ? (size_t)(colon - name) : 0;
    *out = (struct msix_tag){.name = *colon == ':' ? colon + 1 : name, .to = end};
    out->from = out->name + strcspn(out->name, " \t\r\n/>");
    out->depth = t->depth;
    if (t->depth == 0)
        t->prefix = cs_bytes(name, prefix);
    out->foreign =
        !cs_bytes_eq(t->prefix, cs_bytes(name, prefix)) || (t->depth > 0 && has_namespace(out));
}

/* Advances past the markup at t->at. Returns true and fills *out if it is a start tag. */
static bool scan_markup(struct msix_xml_scanner *t, struct msix_tag *out)
{
    const char kind = t->at[1];
    const bool other = kind == '!' || kind == '?';
    const char *end = other ? skip_markup(t->at) : tag_end(t->at + 1);
    t->over = end == NULL || (kind == '/' && t->depth == 0);
    if (t->over || other) {
        t->at = end;
        return false;
    }
    if (kind == '/')
        t->depth--;
    else
        read_tag(t, end, out);
    t->at = end + 1;
    t->depth += kind != '/' && end[-1] != '/';
    return kind != '/';
}

bool msix_tag_next(struct msix_xml_scanner *t, struct msix_tag *out)
{
    while (!t->over && (t->at = strchr(t->at, '<')) != NULL) {
        if (scan_markup(t, out))
            return true;
    }
    t->over = true;
    return false;
}

bool msix_tag_is(const struct msix_tag *t, const char *name)
{
    const size_t n = strlen(name);
    return !t->foreign && (size_t)(t->from - t->name) == n && memcmp(t->name, name, n) == 0;
}

/* Decodes the entity at *at and advances past it. Returns 0 if it is unknown. */
static uint32_t decode_entity(const char **at)
{
    static const struct {
        const char *text;
        char is;
    } known[] = {{"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}};
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        if (strncmp(*at, known[i].text, strlen(known[i].text)) == 0) {
            *at += strlen(known[i].text);
            return (uint32_t)known[i].is;
        }
    }
    if ((*at)[1] != '#')
        return 0;
    const bool hex = (*at)[2] == 'x';
    const char *digits = *at + (hex ? 3 : 2);
    char *end = NULL;
    const unsigned long c = strtoul(digits, &end, hex ? 16 : 10);
    const bool valid = strspn(digits, "0123456789abcdefABCDEF") == (size_t)(end - digits) &&
                       end > digits && *end == ';' && c >= ' ' && c < 0x110000 &&
                       (c < 0xd800 || c > 0xdfff);
    *at = valid ? end + 1 : *at;
    return valid ? (uint32_t)c : 0;
}

static const char *decode_value(const char *from, const char *to, struct cs_arena *a)
{
    char *out = cs_arena_alloc(a, (size_t)(to - from) + 5);
    char *end = out;
    while (out != NULL && from < to) {
        const uint32_t c = *from == '&' ? decode_entity(&from) : 0;
        if (*from == '&' && c == 0)
            return NULL;
        if (c != 0)
            end += cs_utf8_put(c, end);
        else
            *end++ = strchr(space, *from) != NULL ? ' ' : *from;
        from += c == 0;
    }
    return out;
}

const char *msix_attribute(const struct msix_tag *t, const char *name, struct cs_arena *a)
{
    const size_t n = strlen(name);
    const char *at = t->from + strspn(t->from, space);
    while (at < t->to && *at != '/') {
        const char *quote = at + strcspn(at, "\"'");
        const size_t length = strcspn(at, " \t\r\n=");
        const char *end = quote < t->to ? strchr(quote + 1, *quote) : NULL;
        if (end == NULL || end > t->to)
            return NULL;
        if (length == n && memcmp(at, name, n) == 0)
            return decode_value(quote + 1, end, a);
        at = end + 1 + strspn(end + 1, space);
    }
    return NULL;
}
