/* Parses booleans and integers as in the core schema of YAML 1.2, plus the common booleans of YAML
 * 1.1, and quotes strings; see reader.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "yaml/reader.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

bool cs_yaml_boolean(const char *text, bool *out)
{
    static const char *const spellings[][3] = {
        {"true", "True", "TRUE"},    {"yes", "Yes", "YES"}, {"on", "On", "ON"},
        {"false", "False", "FALSE"}, {"no", "No", "NO"},    {"off", "Off", "OFF"}};
    for (size_t i = 0; i < 6; i++) {
        for (size_t k = 0; k < 3; k++) {
            if (strcmp(spellings[i][k], text) == 0) {
                *out = i < 3;
                return true;
            }
        }
    }
    return false;
}

/* Parses a floating-point literal whose value is an integer, such as 1.2e1. */
static bool whole_fraction(const char *text, int64_t *out)
{
    char *end = NULL;
    if (strspn(text, "+-.0123456789eE") != strlen(text) || strpbrk(text, "0123456789") == NULL)
        return false;
    const double v = strtod(text, &end);
    if (*end != '\0' || v < -9e15 || v > 9e15 || v != (double)(int64_t)v)
        return false;
    *out = (int64_t)v;
    return true;
}

bool cs_yaml_integer(const char *text, int64_t *out)
{
    char *end = NULL;
    const bool hexadecimal = strncmp(text, "0x", 2) == 0;
    const bool octal = strncmp(text, "0o", 2) == 0;
    const char *digits = hexadecimal || octal                           ? text + 2
                         : strchr("+-", *text) != NULL && *text != '\0' ? text + 1
                                                                        : text;
    if (isxdigit((unsigned char)*digits) == 0 && *digits != '.')
        return false;
    errno = 0;
    const long long v = hexadecimal ? strtoll(digits, &end, 16)
                        : octal     ? strtoll(digits, &end, 8)
                                    : strtoll(text, &end, 10);
    if (*end != '\0' || end == digits)
        return !hexadecimal && !octal && whole_fraction(text, out);
    *out = v;
    return errno == 0;
}

/* Detects NEL, LS and PS, which only some parsers treat as line breaks. Returns the character's
 * length and sets *escape, or returns 0 for any other character. */
static size_t line_end(const char *s, const char **escape)
{
    static const char *const ends[][2] = {
        {"\xc2\x85", "\\N"}, {"\xe2\x80\xa8", "\\L"}, {"\xe2\x80\xa9", "\\P"}};
    for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
        *escape = ends[i][1];
        if (strncmp(s, ends[i][0], strlen(ends[i][0])) == 0)
            return strlen(ends[i][0]);
    }
    return 0;
}

enum cs_rc cs_yaml_quote(const char *text, struct cs_buf *out, struct cs_err *err)
{
    CS_TRY(cs_buf_add_str(out, "\"", err));
    for (const char *s = text; *s != '\0'; s++) {
        const char *escape = NULL;
        const size_t n = line_end(s, &escape);
        if (n > 0) {
            CS_TRY(cs_buf_add_str(out, escape, err));
            s += n - 1;
        } else if (*s == '"' || *s == '\\')
            CS_TRY(cs_buf_addf(out, err, "\\%c", *s));
        else if ((unsigned char)*s < ' ' || *s == 0x7f)
            CS_TRY(cs_buf_addf(out, err, "\\x%02X", (unsigned char)*s));
        else
            CS_TRY(cs_buf_add(out, s, 1, err));
    }
    return cs_buf_add_str(out, "\"", err);
}
