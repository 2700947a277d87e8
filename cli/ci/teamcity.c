/* Parses files as java.util.Properties.store() writes them, with one name=value per line.
 * SPDX-License-Identifier: Apache-2.0 */
#include "teamcity.h"

#include "base/file.h"
#include "base/hex.h"
#include "base/str.h"

#include <string.h>

enum { MAX_FILES = 16 << 20, PATH_ROOM = 4096, ESCAPE = 6, MAX_UTF8 = 4 };
enum { HIGH = 0xD800, LOW = 0xDC00, HALF = 0x400 };

static void add_file(struct teamcity *t, const char *path)
{
    const size_t before = t->text.len;
    if (cs_file_read(path, &t->text, NULL) != CS_OK ||
        cs_buf_add_str(&t->text, "\n", NULL) != CS_OK || cs_buf_cstr(&t->text) == NULL) {
        t->text.len = before;
        if (cs_buf_cstr(&t->text) == NULL)
            cs_buf_done(&t->text);
    }
}

void teamcity_init(struct teamcity *t, const char *path)
{
    char other[PATH_ROOM];
    t->text = CS_BUF_INIT(MAX_FILES);
    if (path == NULL || *path == '\0')
        return;
    add_file(t, path);
    if (teamcity_get(t, "teamcity.configuration.properties.file", other, sizeof(other)))
        add_file(t, other);
}

void teamcity_done(struct teamcity *t)
{
    cs_buf_done(&t->text);
}

/* Returns the UTF-16 code unit of the escape at 's', or 0 if there is none. */
static uint32_t unit_at(const char *s)
{
    char digits[5] = "";
    uint8_t unit[2];
    if (s[0] != '\\' || s[1] != 'u' || strnlen(s, ESCAPE) < ESCAPE)
        return 0;
    memcpy(digits, s + 2, 4);
    return cs_hex_decode(digits, unit, 2, NULL) == CS_OK ? (uint32_t)unit[0] << 8 | unit[1] : 0;
}

/* Decodes one character at *s and advances *s. Returns the number of bytes written. */
static size_t unescape_one(const char **s, char *out)
{
    uint32_t cp = unit_at(*s);
    if (cp == 0) {
        *s += (*s)[0] == '\\' && strchr("\r\n", (*s)[1]) == NULL ? 1 : 0;
        *out = *(*s)++;
        return 1;
    }
    *s += ESCAPE;
    const uint32_t low = unit_at(*s);
    if (cp - HIGH < HALF && low - LOW < HALF) {
        cp = 0x10000 + (cp - HIGH) * HALF + (low - LOW);
        *s += ESCAPE;
    }
    return cs_utf8_put(cp - HIGH < 2 * HALF ? '?' : cp, out);
}

static bool unescape(const char *s, char *out, size_t size)
{
    size_t n = 0;
    while (strchr("\r\n", *s) == NULL) {
        if (n + MAX_UTF8 >= size)
            return false;
        n += unescape_one(&s, out + n);
    }
    out[n] = '\0';
    return n > 0;
}

bool teamcity_get(const struct teamcity *t, const char *name, char *out, size_t size)
{
    const size_t n = strcspn(name, "*");
    const bool any = name[n] == '*';
    const char *value = NULL;
    for (const char *line = t->text.len == 0 ? "" : (const char *)t->text.ptr; *line != '\0';) {
        const size_t key = strcspn(line, "=\n");
        if (line[key] == '=' && strncmp(line, name, n) == 0 && (any || key == n)) {
            if (any && value != NULL)
                return false;
            value = line + key + 1;
        }
        line += strcspn(line, "\n");
        line += *line == '\n' ? 1 : 0;
    }
    return value != NULL && unescape(value, out, size);
}
