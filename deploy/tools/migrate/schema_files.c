/* Implements the commands status and print of countersign-migrate; see schema_files.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "schema_files.h"

#include "base/file.h"
#include "base/str.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_SQL = 1 << 20, MAX_NAME = 64, STATEMENT = 200 };

/* The migrations of a directory, in order. */
struct migrations {
    struct dirent **entries;
    int n;
};

static void migrations_done(struct migrations *list)
{
    for (int i = 0; i < list->n; i++)
        free(list->entries[i]);
    free(list->entries);
}

static int is_migration(const struct dirent *entry)
{
    return fnmatch("[0-9][0-9][0-9]_?*.sql", entry->d_name, 0) == 0;
}

static enum cs_rc migrations_list(const char *directory, struct migrations *out, struct cs_err *err)
{
    out->n = scandir(directory, &out->entries, is_migration, alphasort);
    if (out->n < 0)
        return cs_err_set(err, CS_NOT_FOUND, "cannot read the migrations directory %s: %s",
                          directory, strerror(errno));
    return CS_OK;
}

static bool is_applied(const struct cs_rows *applied, const char *name)
{
    for (size_t i = 0; i < applied->rows; i++) {
        if (strcmp(cs_cell_text(applied, i, 0), name) == 0)
            return true;
    }
    return false;
}

enum cs_rc schema_files_status(struct cs_db *db, const char *directory, size_t *pending,
                               struct cs_err *err)
{
    CS_CLEANUP(migrations_done) struct migrations list = {0};
    CS_AUTO(cs_arena) a = cs_arena_new(MAX_SQL);
    struct cs_rows tables = {0};
    struct cs_rows applied = {0};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(migrations_list(directory, &list, err));
    if (db != NULL)
        CS_TRY(cs_db_query(db, "SHOW TABLES LIKE 'schema\\_version'", NULL, 0, a, &tables, err));
    if (tables.rows > 0)
        CS_TRY(cs_db_query(db, "SELECT name FROM schema_version", NULL, 0, a, &applied, err));
    *pending = 0;
    for (int i = 0; i < list.n; i++) {
        if (!is_applied(&applied, list.entries[i]->d_name)) {
            printf("pending: %s\n", list.entries[i]->d_name);
            ++*pending;
        }
    }
    printf("%s%zu migrations applied, %zu pending\n",
           db == NULL ? "the database does not exist; " : "", applied.rows, *pending);
    return CS_OK;
}

enum cs_rc schema_files_create_statement(const char *database, char *out, size_t size,
                                         struct cs_err *err)
{
    if (*database == '\0' || strlen(database) > MAX_NAME || strpbrk(database, "`\r\n") != NULL)
        return cs_err_set(err, CS_INVALID,
                          "invalid mariadb.database '%.80s': use 1 to %d letters, digits, _ and -",
                          database, MAX_NAME);
    return cs_strf(out, size, err, "CREATE DATABASE IF NOT EXISTS `%s` CHARACTER SET utf8mb4",
                   database);
}

static enum cs_rc print_file(const char *directory, const char *name, struct cs_err *err)
{
    char path[PATH_MAX];
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_SQL);
    CS_TRY(cs_strf(path, sizeof(path), err, "%s%s%s", directory, *name == '\0' ? "" : "/", name));
    CS_TRY(cs_file_read(path, &text, err));
    if (text.len > 0)
        printf("%.*s\n", (int)text.len, (const char *)text.ptr);
    return CS_OK;
}

enum cs_rc schema_files_print(const char *database, const char *directory, const char *accounts,
                              struct cs_err *err)
{
    CS_CLEANUP(migrations_done) struct migrations list = {0};
    char create[STATEMENT];
    CS_TRY(schema_files_create_statement(database, create, sizeof(create), err));
    CS_TRY(migrations_list(directory, &list, err));
    printf("-- Creates or upgrades Countersign's database. Run it with the mariadb client as an "
           "administrator.\n%s;\nUSE `%s`;\nSET NAMES utf8mb4;\n"
           "CREATE TABLE IF NOT EXISTS schema_version (name VARCHAR(100) PRIMARY KEY, "
           "applied_at_ms BIGINT NOT NULL) ENGINE=InnoDB;\n\nDELIMITER $$\n",
           create, database);
    for (int i = 0; i < list.n; i++) {
        const char *name = list.entries[i]->d_name;
        printf("IF NOT EXISTS (SELECT 1 FROM schema_version WHERE name = '%s') THEN\n", name);
        CS_TRY(print_file(directory, name, err));
        printf("INSERT INTO schema_version (name, applied_at_ms) VALUES ('%s', UNIX_TIMESTAMP() * "
               "1000);\nEND IF$$\n\n",
               name);
    }
    puts("DELIMITER ;\n");
    CS_TRY(print_file(directory, "grants.sql", err));
    return *accounts == '\0' ? CS_OK : print_file(accounts, "", err);
}
