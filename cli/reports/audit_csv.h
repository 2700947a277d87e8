/* Writes CSV cells (RFC 4180) so that spreadsheets do not reinterpret text.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The byte order mark. Without it before the header line, spreadsheets assume the local code
 * page. */
#define AUDIT_CSV_MARK "\ufeff"

/* Returns whether a spreadsheet would read 'text' as a formula, number, date or Boolean. */
bool audit_csv_mangled(const char *text);
/* Prints a cell of user-supplied text to stdout, followed by a comma, or by CRLF if 'last'.
 * Prefixes an apostrophe if a spreadsheet would reinterpret the text, and escapes invisible
 * characters. */
void audit_csv_text(const char *text, bool last);
/* Like audit_csv_text, but prints the text unaltered. Use it for numbers, times and digests that
 * the program generated. */
void audit_csv_plain(const char *text, bool last);
