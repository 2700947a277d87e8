/* Parses and writes Content-Disposition headers. The parser accepts what real clients send, and
 * the output is readable by all of them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* A file name has at most 255 UTF-16 code units, the limit of Windows. That is up to 765 bytes
 * of UTF-8. */
enum { DISPOSITION_UNITS = 255, DISPOSITION_FILE_NAME = 3 * DISPOSITION_UNITS + 1 };

/* The result of looking up a parameter. */
enum disposition_found { DISPOSITION_MISSING, DISPOSITION_FOUND, DISPOSITION_TOO_LONG };

/* Copies a header parameter such as "boundary" to 'out', without quotes and escapes. 'out' is
 * empty unless the result is DISPOSITION_FOUND. */
enum disposition_found disposition_parameter(const char *header, const char *name, char *out,
                                             size_t size);
/* Like disposition_parameter, for a name in any script. It also decodes RFC 2047 encoded words
 * and the percent escapes of browsers (only %22, %0D and %0A). Bytes that are not UTF-8 are
 * kept. */
enum disposition_found disposition_text(const char *header, const char *name, char *out,
                                        size_t size);
/* Copies the file name to 'out' as UTF-8, without the directories that some clients send. It
 * prefers filename* (RFC 8187) to filename, which may also be in Windows-1252.
 * DISPOSITION_MISSING means that the part is not a file. DISPOSITION_TOO_LONG also covers a name
 * that cannot be decoded. */
enum disposition_found disposition_file_name(const char *header, char out[DISPOSITION_FILE_NAME]);
/* Returns the length of the file name in UTF-16 code units, or 0 if it cannot be decoded. */
size_t disposition_file_units(const char *header);

/* Appends "attachment; filename=...; filename*=..." to 'out': an ASCII fallback, and the real
 * name for clients that support RFC 6266. */
enum cs_rc disposition_attachment(const char *file_name, struct cs_buf *out,
                                  struct cs_err *err) CS_MUST_CHECK;
