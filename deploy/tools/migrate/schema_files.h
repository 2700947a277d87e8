/* Compares the SQL files with a database, and prints them as one script.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

/* Prints each migration in 'directory' that the database lacks, and a summary. Returns their number
 * in *pending. 'db' is NULL if the database does not exist. */
enum cs_rc schema_files_status(struct cs_db *db, const char *directory, size_t *pending,
                               struct cs_err *err) CS_MUST_CHECK;
/* Writes the statement that creates the database unless it exists. Returns CS_INVALID for a name
 * that would need escaping, because a name cannot be a statement's parameter. */
enum cs_rc schema_files_create_statement(const char *database, char *out, size_t size,
                                         struct cs_err *err) CS_MUST_CHECK;
/* Prints a script for the mariadb client that does the work of create, up, grants and accounts.
 * The script skips the migrations that are already applied. 'accounts' is a file or "". */
enum cs_rc schema_files_print(const char *database, const char *directory, const char *accounts,
                              struct cs_err *err) CS_MUST_CHECK;
