/* Quotes and escapes CSV cells.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_csv.h"

#include "base/guard.h"
#include "base/str.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { CELL_MAX = 1 << 20, SMALL = 11 };

/* Some spreadsheets also start a formula at the full-width East Asian forms of these signs. */
static bool is_formula(const char *text)
{
    static const char *const signs[] = {"=",  "+",      "-",      "@",      "\t",
                                        "\r", "\uff1d", "\uff0b", "\uff0d", "\uff20"};
    for (size_t i = 0; i < sizeof(signs) / sizeof(signs[0]); i++) {
        if (cs_str_starts(text, signs[i]))
            return true;
    }
    return false;
}

/* Returns whether the word can occur in a number or date, as in "1e5", "3-Mar" or "12:00 pm". */
static bool is_numeric_word(const char *word, size_t n)
{
    static const char *const words[] = {
        "e",   "am",   "pm",   "t",      "z",         "january", "february", "march",   "april",
        "may", "june", "july", "august", "september", "october", "november", "december"};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        const size_t least = strlen(words[i]) < 3 ? strlen(words[i]) : 3;
        if (n >= least && n <= strlen(words[i]) && strncasecmp(word, words[i], n) == 0)
            return true;
    }
    return false;
}

/* A short integer without leading zeros is displayed unchanged even when read as a number. */
static bool is_small(const char *text)
{
    const size_t n = strlen(text);
    return n > 0 && n <= SMALL && strspn(text, "0123456789") == n && (n == 1 || *text != '0');
}

/* Returns whether the text has digits and nothing that rules out a number or date. */
static bool is_number(const char *text)
{
    bool digits = false;
    if (is_small(text))
        return false;
    for (const char *p = text; *p != '\0';) {
        size_t n = 0;
        while (isalpha((unsigned char)p[n]) != 0)
            n++;
        if (n > 0 && !is_numeric_word(p, n))
            return false;
        if (n == 0 && strchr("0123456789.,:/+-% $()", *p) == NULL)
            return false;
        digits = digits || isdigit((unsigned char)*p) != 0;
        p += n > 0 ? n : 1;
    }
    return digits;
}

bool audit_csv_mangled(const char *text)
{
    return is_formula(text) || is_number(text) || cs_str_eq_nocase(text, "true") ||
           cs_str_eq_nocase(text, "false");
}

static void quoted(const char *text, size_t n, bool last)
{
    for (size_t i = 0; i < n; i++) {
        if (text[i] == '"')
            putchar('"');
        putchar(text[i]);
    }
    fputs(last ? "\"\r\n" : "\",", stdout);
}

void audit_csv_text(const char *text, bool last)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(CELL_MAX);
    putchar('"');
    if (CS_GUARD("audit-csv-text") && audit_csv_mangled(text))
        putchar('\'');
    cs_ignore(cs_text_show(&shown, text, strlen(text), NULL), "what does not fit is left out");
    quoted((const char *)shown.ptr, shown.len, last);
}

void audit_csv_plain(const char *text, bool last)
{
    putchar('"');
    quoted(text, strlen(text), last);
}
