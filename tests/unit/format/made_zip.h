/* Builds ZIP archives with selectable defects. See PKWARE APPNOTE 6.3.10.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* Initializes a struct cs_bytes from a string literal, which may contain NUL bytes. */
#define MADE(literal)                                                                              \
    {                                                                                              \
        (const uint8_t *)(literal), sizeof(literal) - 1                                            \
    }

/* Describes one entry. Members left at zero give a regular entry. */
struct made_entry {
    const char *name;
    const char *local_name; /* name in the local header, if different */
    const char *text;       /* the content; NULL gives a short default */
    uint16_t method;        /* 8 deflates the text; any other stores it */
    uint16_t flags;
    uint16_t local_flags; /* flags to invert in the local header */
    uint8_t host;
    uint16_t mode; /* Unix mode */
    uint16_t disk;
    int32_t size;               /* added to the declared unpacked size */
    int32_t packed;             /* added to the declared packed size */
    int32_t local_size;         /* also added to the local header's size */
    uint32_t crc;               /* XORed into the CRC everywhere */
    uint32_t local_crc;         /* XORed into the local header's CRC */
    uint8_t descriptor;         /* descriptor length: 12, 16, 20 or 24 */
    uint8_t descriptor_crc;     /* XORed into the descriptor's CRC */
    struct cs_bytes extra;      /* extra fields in both headers */
    struct cs_bytes more_extra; /* extra fields in the central header only */
    struct cs_bytes behind;     /* appended to the data, within its size */
    struct cs_bytes gap;        /* inserted before the local header */
    uint32_t back;              /* subtracted from the declared header offset */
};

/* Describes an archive. The entries end at the first NULL name. */
struct made_zip {
    struct made_entry entries[4];
    struct cs_bytes gap;              /* inserted before the central directory */
    struct cs_bytes directory_more;   /* appended to it, within its declared size */
    struct cs_bytes behind_directory; /* appended to it, outside its declared size */
    struct cs_bytes comment;
    struct cs_bytes behind;
    uint16_t uncounted; /* subtracted from the end record's entry count */
    uint16_t disk;
    bool wide;          /* add ZIP64 end records */
    uint8_t wide_wrong; /* added to their directory size */
    bool backwards;     /* reverse the central directory */
    bool shifted;       /* offsets ignore the first gap, as in a self-extracting archive */
};

/* Appends the archive to 'out'. Fails the test if it does not fit. */
void made_zip_build(const struct made_zip *m, struct cs_buf *out);
