/* Parses header parameters, their quoting, and the four encodings of a file name; see
 * disposition.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "disposition.h"

#include "base/hex.h"
#include "base/str.h"

#include <ctype.h>
#include <iconv.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { MAX_VALUE = 8192, MAX_CHARSET = 32 };

/* ---- parameters ---- */

struct value {
    const char *at;
    size_t n;
    bool quoted;
};

static const char *skip_blanks(const char *p)
{
    return p + strspn(p, " \t\r\n");
}

/* Returns whether the quote at p closes its string: the header ends or another parameter
 * follows. */
static bool ends_here(const char *p)
{
    p = skip_blanks(p + 1);
    if (*p == '\0')
        return true;
    if (*p != ';')
        return false;
    p = skip_blanks(p + 1);
    const size_t name = strcspn(p, "=;\" \t");
    return name > 0 && *skip_blanks(p + name) == '=';
}

/* A backslash escapes a quote, except from clients that escape nothing: "C:\dir\"; name=... */
static const char *closing_quote(const char *p)
{
    for (; *p != '\0' && *p != '"'; p++) {
        if (*p == '\\' && (p[1] == '\\' || (p[1] == '"' && !ends_here(p + 1))))
            p++;
    }
    return p;
}

/* Parses the value that starts at p, after the equals sign. Returns the text that follows it. */
static const char *parse_value(const char *p, struct value *v)
{
    p = skip_blanks(p);
    v->quoted = *p == '"';
    if (v->quoted) {
        const char *end = closing_quote(++p);
        v->at = p;
        v->n = (size_t)(end - p);
        return end + (*end == '"');
    }
    v->at = p;
    v->n = strcspn(p, ";");
    p += v->n;
    while (v->n > 0 && isspace((unsigned char)v->at[v->n - 1]))
        v->n--;
    return p;
}

/* Walks the parameters in order, so that a name inside another parameter's value does not match. */
static bool find_parameter(const char *header, const char *name, struct value *v)
{
    const char *p = header + strcspn(header, ";");
    while (*p == ';') {
        const char *word = skip_blanks(p + 1);
        const size_t n = strcspn(word, "=; \t");
        p = skip_blanks(word + n);
        if (*p != '=') {
            p += strcspn(p, ";");
            continue;
        }
        p = parse_value(p + 1, v);
        if (n == strlen(name) && strncasecmp(word, name, n) == 0)
            return true;
        p += strcspn(p, ";");
    }
    return false;
}

/* ---- escapes ---- */

static int from_hex(const char *p)
{
    uint8_t byte = 0;
    const char two[] = {p[0], p[0] == '\0' ? '\0' : p[1], '\0'};
    return cs_hex_decode(two, &byte, 1, NULL) == CS_OK ? byte : -1;
}

/* Decodes only the three escapes that browsers produce. They leave a percent sign unescaped
 * (WHATWG HTML, multipart/form-data). */
static char from_browser(const char *p, size_t left)
{
    if (left < 3 || p[0] != '%')
        return '\0';
    const int c = from_hex(p + 1);
    return c == '"' || c == '\r' || c == '\n' ? (char)c : '\0';
}

static enum disposition_found unescape(const struct value *v, bool browser, char *out, size_t size)
{
    size_t k = 0;
    for (size_t i = 0; i < v->n; i++) {
        char c = v->at[i];
        const char other = browser && v->quoted ? from_browser(v->at + i, v->n - i) : '\0';
        if (other != '\0') {
            c = other;
            i += 2;
        } else if (v->quoted && c == '\\' && i + 1 < v->n &&
                   (v->at[i + 1] == '"' || v->at[i + 1] == '\\')) {
            c = v->at[++i];
        }
        if (k + 1 >= size) {
            out[0] = '\0';
            return DISPOSITION_TOO_LONG;
        }
        out[k++] = c;
    }
    out[k] = '\0';
    return DISPOSITION_FOUND;
}

enum disposition_found disposition_parameter(const char *header, const char *name, char *out,
                                             size_t size)
{
    struct value v;
    out[0] = '\0';
    return find_parameter(header, name, &v) ? unescape(&v, false, out, size) : DISPOSITION_MISSING;
}

/* ---- character sets ---- */

/* Only character sets that clients really use are passed to iconv. */
static bool known_charset(const char *name)
{
    static const char *const begins[] = {"iso-8859-", "windows-12", "cp125",
                                         "koi8-",     "shift_jis",  "euc-",
                                         "gb",        "big5",       "iso-2022-jp"};
    for (size_t i = 0; i < sizeof(begins) / sizeof(begins[0]); i++) {
        if (strncasecmp(name, begins[i], strlen(begins[i])) == 0)
            return name[strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                     "0123456789-_")] == '\0';
    }
    return false;
}

static bool convert(const char *charset, struct cs_bytes in, struct cs_buf *out)
{
    char utf8[4 * 1024];
    union {
        const uint8_t *in;
        char *out; /* iconv predates const */
    } from = {.in = in.ptr};
    char *to = utf8;
    size_t left = in.len;
    size_t room = sizeof(utf8);
    iconv_t cd = iconv_open("UTF-8", charset);
    if ((intptr_t)cd == -1)
        return false;
    const bool ok = iconv(cd, &from.out, &left, &to, &room) != (size_t)-1 && left == 0 &&
                    iconv(cd, NULL, NULL, &to, &room) != (size_t)-1;
    iconv_close(cd);
    return ok && cs_utf8_valid(utf8, sizeof(utf8) - room) &&
           cs_buf_add(out, utf8, sizeof(utf8) - room, NULL) == CS_OK;
}

static bool add_text(const char *charset, struct cs_bytes in, struct cs_buf *out)
{
    if (strcasecmp(charset, "utf-8") == 0 || strcasecmp(charset, "utf8") == 0 ||
        strcasecmp(charset, "us-ascii") == 0)
        return cs_utf8_valid((const char *)in.ptr, in.len) &&
               cs_buf_add(out, in.ptr, in.len, NULL) == CS_OK;
    return known_charset(charset) && convert(charset, in, out);
}

/* ---- RFC 2047 words ---- */

struct word {
    char charset[MAX_CHARSET];
    bool base64;
    const char *text;
    size_t n;
};

/* Parses "=?charset?B or Q?text?=" at p. Returns the text that follows, or NULL if there is no
 * such word. */
static const char *parse_word(const char *p, struct word *w)
{
    if (strncmp(p, "=?", 2) != 0)
        return NULL;
    p += 2;
    const size_t charset = strcspn(p, "?*");
    const size_t language = strcspn(p, "?");
    if (charset == 0 || charset >= MAX_CHARSET || p[language] != '?')
        return NULL;
    memcpy(w->charset, p, charset);
    w->charset[charset] = '\0';
    p += language + 1;
    w->base64 = *p == 'B' || *p == 'b';
    if ((!w->base64 && *p != 'Q' && *p != 'q') || p[1] != '?')
        return NULL;
    w->text = p + 2;
    const char *end = strstr(w->text, "?=");
    if (end == NULL)
        return NULL;
    w->n = (size_t)(end - w->text);
    return end + 2;
}

static bool add_word(const struct word *w, struct cs_buf *out)
{
    if (w->base64)
        return cs_base64_decode(w->text, w->n, out, NULL) == CS_OK;
    for (size_t i = 0; i < w->n; i++) {
        char c = w->text[i] == '_' ? ' ' : w->text[i];
        if (c == '=') {
            const int byte = i + 2 < w->n ? from_hex(w->text + i + 1) : -1;
            if (byte < 0)
                return false;
            c = (char)byte;
            i += 2;
        }
        if (cs_buf_add(out, &c, 1, NULL) != CS_OK)
            return false;
    }
    return true;
}

/* Adjacent encoded words are decoded as one text. The blanks between them are dropped, and some
 * clients split inside a character. */
static const char *decode_adjacent_words(const char *p, struct cs_buf *out)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_VALUE);
    struct word first;
    struct word w;
    const char *next = parse_word(p, &first);
    const char *end = next;
    if (next == NULL)
        return NULL;
    for (w = first; next != NULL && strcasecmp(w.charset, first.charset) == 0;
         next = parse_word(skip_blanks(end), &w)) {
        if (!add_word(&w, &bytes))
            return NULL;
        end = next;
    }
    if (!add_text(first.charset, cs_buf_view(&bytes), out))
        return NULL;
    return next == NULL ? end : skip_blanks(end);
}

/* Text that is not a valid encoded word is copied unchanged. */
static bool read_words(const char *text, struct cs_buf *out)
{
    for (const char *p = text; *p != '\0';) {
        const char *end = decode_adjacent_words(p, out);
        if (end == NULL && cs_buf_add(out, p, 1, NULL) != CS_OK)
            return false;
        p = end == NULL ? p + 1 : end;
    }
    return true;
}

/* ---- names ---- */

static enum disposition_found copy_result(struct cs_buf *text, char *out, size_t size)
{
    out[0] = '\0';
    if (text->len >= size)
        return DISPOSITION_TOO_LONG;
    if (text->len > 0)
        memcpy(out, text->ptr, text->len);
    out[text->len] = '\0';
    return DISPOSITION_FOUND;
}

enum disposition_found disposition_text(const char *header, const char *name, char *out,
                                        size_t size)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_VALUE);
    char plain[MAX_VALUE];
    struct value v;
    out[0] = '\0';
    if (!find_parameter(header, name, &v))
        return DISPOSITION_MISSING;
    if (unescape(&v, true, plain, sizeof(plain)) != DISPOSITION_FOUND || !read_words(plain, &text))
        return DISPOSITION_TOO_LONG;
    return copy_result(&text, out, size);
}

/* Bytes that are not UTF-8 are read as Windows-1252, or else as Latin-1. */
static bool read_plain(const char *header, struct cs_buf *out)
{
    char text[MAX_VALUE];
    if (disposition_text(header, "filename", text, sizeof(text)) != DISPOSITION_FOUND)
        return false;
    const struct cs_bytes b = cs_bytes_str(text);
    return add_text("utf-8", b, out) || convert("WINDOWS-1252", b, out) ||
           convert("ISO-8859-1", b, out);
}

/* Decodes an RFC 8187 value such as utf-8'en'a%20b. */
static bool read_extended(const struct value *v, struct cs_buf *out)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_VALUE);
    char charset[MAX_CHARSET];
    const char *end = v->at + v->n;
    const char *first = memchr(v->at, '\'', v->n);
    const char *second = first == NULL ? NULL : memchr(first + 1, '\'', (size_t)(end - first - 1));
    if (second == NULL || first == v->at || first - v->at >= MAX_CHARSET)
        return false;
    memcpy(charset, v->at, (size_t)(first - v->at));
    charset[first - v->at] = '\0';
    for (const char *p = second + 1; p < end; p++) {
        const int byte = *p == '%' && end - p > 2 ? from_hex(p + 1) : -1;
        const char c = byte < 0 ? *p : (char)byte;
        if (c == '\0' || cs_buf_add(&bytes, &c, 1, NULL) != CS_OK)
            return false;
        p += byte < 0 ? 0 : 2;
    }
    return add_text(charset, cs_buf_view(&bytes), out);
}

static size_t units(struct cs_bytes text)
{
    size_t n = 0;
    for (size_t i = 0; i < text.len; i++)
        n += text.ptr[i] >= 0xf0 ? 2 : (text.ptr[i] & 0xc0) != 0x80;
    return n;
}

/* Sets *name to the part of 'text' after the last directory separator. */
static enum disposition_found read_file_name(const char *header, struct cs_buf *text,
                                             struct cs_buf *name)
{
    struct value v;
    const bool extended = find_parameter(header, "filename*", &v);
    if (!extended || !read_extended(&v, text)) {
        text->len = 0;
        if (!find_parameter(header, "filename", &v))
            return extended ? DISPOSITION_TOO_LONG : DISPOSITION_MISSING;
        if (!read_plain(header, text))
            return DISPOSITION_TOO_LONG;
    }
    *name = *text;
    for (size_t i = 0; i < text->len; i++) {
        if (text->ptr[i] == '/' || text->ptr[i] == '\\') {
            name->ptr = text->ptr + i + 1;
            name->len = text->len - i - 1;
        }
    }
    return DISPOSITION_FOUND;
}

enum disposition_found disposition_file_name(const char *header, char out[DISPOSITION_FILE_NAME])
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_VALUE);
    struct cs_buf name = {0};
    out[0] = '\0';
    const enum disposition_found found = read_file_name(header, &text, &name);
    if (found != DISPOSITION_FOUND)
        return found;
    return units(cs_buf_view(&name)) > DISPOSITION_UNITS
               ? DISPOSITION_TOO_LONG
               : copy_result(&name, out, DISPOSITION_FILE_NAME);
}

size_t disposition_file_units(const char *header)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_VALUE);
    struct cs_buf name = {0};
    return read_file_name(header, &text, &name) == DISPOSITION_FOUND ? units(cs_buf_view(&name))
                                                                     : 0;
}

/* --- writing ---------------------------------------------------------------------------------- */

enum cs_rc disposition_attachment(const char *file_name, struct cs_buf *out, struct cs_err *err)
{
    const size_t n = strlen(file_name);
    CS_TRY(cs_buf_add_str(out, "attachment; filename=\"", err));
    for (size_t i = 0; i < n; i++) {
        const uint8_t c = (uint8_t)file_name[i];
        /* Some clients decode "%41" to "A", so the ASCII name has no percent sign. */
        const char plain = c < ' ' || c > '~' || strchr("\"\\%", c) != NULL ? '_' : (char)c;
        if ((c & 0xc0) != 0x80) /* one output byte per UTF-8 character */
            CS_TRY(cs_buf_add(out, &plain, 1, err));
    }
    CS_TRY(cs_buf_add_str(out, "\"; filename*=UTF-8''", err));
    for (size_t i = 0; i < n; i++) {
        const uint8_t c = (uint8_t)file_name[i];
        if (isalnum(c) || (c != '\0' && strchr("!#$&+-.^_`|~", c) != NULL))
            CS_TRY(cs_buf_add(out, &c, 1, err));
        else
            CS_TRY(cs_buf_addf(out, err, "%%%02X", c));
    }
    return CS_OK;
}
