/* Reads the relational database in a Windows Installer file. Strings are stored once, in a pool,
 * and tables refer to them by number. Private to lib/format/msi.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "msi.h"

/* The string pool: all strings, concatenated. Number 0 is the null string. */
struct msi_texts {
    struct cs_buf bytes;
    uint32_t *at; /* n + 1 offsets: the start of each string, then the end of the last */
    uint32_t n;
    uint32_t page; /* code page */
    uint32_t wide; /* bytes per string reference in a table */
};

/* An open database. It borrows the file and its layout. */
struct msi_database {
    const struct cs_file_slice *f;
    const struct msi_layout *l;
    struct msi_texts texts;
    struct cs_buf columns; /* the _Columns table, which defines the columns of all tables */
};
/* Loads the string pool and column definitions of 'f'. A file without strings is treated as having
 * no tables. Returns CS_INVALID ("msi.tables") if they are malformed. Call msi_database_done() even
 * after a failure. */
enum cs_rc msi_database_open(const struct cs_file_slice *f, const struct msi_layout *l,
                             struct msi_database *out, struct cs_err *err) CS_MUST_CHECK;
/* Frees the memory that 'db' holds. */
void msi_database_done(struct msi_database *db);
/* Returns the string with this number, or empty bytes if there is none. It points into 'db'. */
struct cs_bytes msi_database_text(const struct msi_database *db, uint32_t number);

/* MSI_WANTED is the most columns that a caller can select from one table. */
enum { MSI_WANTED = 6, MSI_LONG = 4 /* bytes of a long integer, stored with top bit inverted */ };
/* A table. Its values are stored column by column. */
struct msi_rows {
    /* directory entry of its stream; MSI_NONE if the table does not exist and so has no rows */
    uint32_t entry;
    struct cs_buf bytes;
    uint32_t n;
    struct {
        uint32_t before; /* total width of the preceding columns, in bytes */
        uint32_t wide;
    } column[MSI_WANTED];
};
/* Reads the table 'name'. 'wanted' is a NULL-terminated list of column names; the 'column'
 * arguments below are indexes into that list. Returns CS_INVALID ("msi.tables") if the table is
 * malformed or lacks a wanted column. Call msi_rows_done() even after a failure. */
enum cs_rc msi_rows_read(const struct msi_database *db, const char *name, const char *const *wanted,
                         struct msi_rows *out, struct cs_err *err) CS_MUST_CHECK;
/* Frees the memory that 't' holds. */
void msi_rows_done(struct msi_rows *t);
/* Returns the offset of a cell in t->bytes. */
size_t msi_rows_at(const struct msi_rows *t, size_t column, uint32_t row);
/* Returns the number in a cell exactly as stored. */
uint32_t msi_rows_number(const struct msi_rows *t, size_t column, uint32_t row);
/* Returns the string that a cell refers to. It points into 'db'. */
struct cs_bytes msi_rows_text(const struct msi_database *db, const struct msi_rows *t,
                              size_t column, uint32_t row);

/* A table indexed by its first wanted column, which holds unique strings. */
struct msi_keyed {
    const struct msi_database *db;
    struct msi_rows rows;
    uint32_t *order;
};
/* Reads a table like msi_rows_read() and indexes it. The wanted columns after the key must be long
 * integers if 'numbers' is true, and strings otherwise. Returns CS_INVALID ("msi.tables") for a
 * wrong column width or a duplicate key. Call msi_keyed_done() even after a failure. */
enum cs_rc msi_keyed_read(const struct msi_database *db, const char *name,
                          const char *const *wanted, bool numbers, struct msi_keyed *out,
                          struct cs_err *err) CS_MUST_CHECK;
/* Frees the memory that 't' holds. */
void msi_keyed_done(struct msi_keyed *t);
/* Returns the row with this key, or MSI_NONE. */
uint32_t msi_keyed_find(const struct msi_keyed *t, struct cs_bytes key);
/* Returns the string in a cell, like msi_rows_text(). */
struct cs_bytes msi_keyed_text(const struct msi_keyed *t, size_t column, uint32_t row);

/* The MsiFileHash table stores an MD5 hash as four integers. */
enum { MSI_HASH_PARTS = 4 };
/* The size of each file (table File) and the MD5 hash of some (table MsiFileHash), keyed by the
 * file's name in its cabinet. */
struct msi_file_info {
    struct msi_keyed sizes;
    struct msi_keyed hashes;
};
/* Reads both tables with msi_keyed_read(). Call msi_file_info_done() even after a failure. */
enum cs_rc msi_file_info_read(const struct msi_database *db, struct msi_file_info *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Frees the memory that 's' holds. */
void msi_file_info_done(struct msi_file_info *s);
