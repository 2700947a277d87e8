/* Builds PE files with the irregularities that other signing tools have mishandled. See Microsoft's
 * "PE Format".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

/* Describes one file. A zeroed struct gives a regular file. */
struct made_pe {
    const char *name;
    bool wide;                /* PE32+ */
    uint32_t gap;             /* nonzero bytes between the headers and the first section */
    uint32_t size_of_headers; /* declared SizeOfHeaders; 0: offset of the first section */
    uint32_t checksum;        /* value of the CheckSum field */
    uint32_t cut;             /* bytes missing from the end of the last section */
    uint32_t overlay;         /* bytes after the last section */
    bool sections_swapped;    /* the section table is not in file order */
    bool burn;                /* add a .wixburn section; the overlay is its container */
    uint16_t subsystem;       /* 0: console; 10 to 13: EFI */
};

/* Offsets in the built file. */
struct made_layout {
    uint32_t header; /* the PE signature */
    uint32_t first;  /* the data of the first section */
    uint32_t overlay;
    uint32_t burn; /* the data of .wixburn; 0 if there is none */
};

/* Appends the file to 'out' and fills *layout. Fails the test if the file does not fit. */
void made_pe_build(const struct made_pe *m, struct cs_buf *out, struct made_layout *layout);
