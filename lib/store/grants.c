/* Parses GRANT statements, as grants.sql and SHOW GRANTS write them; see grants.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "store/grants.h"

#include "base/str.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

enum { LINE_SIZE = 2048, NAME_SIZE = 200 };

/* One privilege of a statement. The strings point into the parser's copy of the line. */
struct privilege {
    const char *name;     /* "UPDATE" */
    const char *column;   /* "": all columns */
    const char *database; /* "": the current one */
    const char *table;
    const char *grantee;
};

typedef void privilege_visitor(void *ctx, const struct privilege *p);

/* Ends 'text' at 'separator' and returns what follows, or returns NULL if there is no separator. */
static char *split(char *text, const char *separator)
{
    char *at = text == NULL ? NULL : strstr(text, separator);
    if (at == NULL)
        return NULL;
    *at = '\0';
    return at + strlen(separator);
}

/* 'list' has the form "SELECT, UPDATE (a, b), DELETE". */
static void visit_list(char *list, struct privilege *p, privilege_visitor *visit, void *ctx)
{
    bool in_columns = false;
    for (char *item = list, *next = NULL; item != NULL; item = next) {
        next = split(item, ", ");
        char *column = in_columns ? item : split(item, " (");
        if (!in_columns)
            p->name = item;
        in_columns = column != NULL && split(column, ")") == NULL;
        p->column = column == NULL ? "" : column;
        visit(ctx, p);
    }
}

/* Copies one line without its quotes and semicolon, and returns the start of the next line. */
static const char *read_line(const char *text, char line[LINE_SIZE])
{
    size_t n = 0;
    for (; *text != '\0' && *text != '\n'; text++) {
        if (*text != '`' && *text != ';' && *text != '\r' && n + 1 < LINE_SIZE)
            line[n++] = *text;
    }
    line[n] = '\0';
    return text + (*text != '\0');
}

static void visit_statements(const char *text, privilege_visitor *visit, void *ctx)
{
    while (*text != '\0') {
        char line[LINE_SIZE];
        text = read_line(text, line);
        char *object = cs_str_starts(line, "GRANT ") ? split(line, " ON ") : NULL;
        const char *grantee = split(object, " TO ");
        if (grantee == NULL)
            continue;
        const char *table = split(object, ".");
        struct privilege p = {.database = table == NULL ? "" : object,
                              .table = table == NULL ? object : table,
                              .grantee = grantee};
        visit_list(line + strlen("GRANT "), &p, visit, ctx);
    }
}

/* A grant on a database may be a LIKE pattern. */
static bool matches_database(const char *pattern, const char *database)
{
    char glob[NAME_SIZE];
    snprintf(glob, sizeof(glob), "%s", pattern);
    for (char *c = glob; *c != '\0'; c++) {
        if (*c == '\\' && c[1] != '\0')
            c++;
        else if (*c == '%' || *c == '_')
            *c = *c == '%' ? '*' : '?';
    }
    return fnmatch(glob, database, 0) == 0;
}

struct comparison {
    const struct cs_grants *grants;
    struct cs_buf *missing;
    size_t required;
    const struct privilege *wanted;
    bool found;
};

static void match_granted(void *ctx, const struct privilege *p)
{
    struct comparison *c = ctx;
    if ((strcmp(p->name, c->wanted->name) == 0 || strcmp(p->name, "ALL PRIVILEGES") == 0) &&
        (p->column[0] == '\0' || strcmp(p->column, c->wanted->column) == 0) &&
        (strcmp(p->table, "*") == 0 || strcmp(p->table, c->wanted->table) == 0) &&
        matches_database(p->database, c->grants->database))
        c->found = true;
}

static void check_required(void *ctx, const struct privilege *p)
{
    struct comparison *c = ctx;
    if (strcmp(p->grantee, c->grants->role) != 0)
        return;
    c->required++;
    c->wanted = p;
    c->found = false;
    visit_statements(c->grants->granted, match_granted, c);
    c->wanted = NULL;
    const bool whole = p->column[0] == '\0';
    if (!c->found)
        cs_ignore(cs_buf_addf(c->missing, NULL, "%s%s%s%s%s on %s",
                              c->missing->len == 0 ? "" : ", ", p->name, whole ? "" : " (",
                              p->column, whole ? "" : ")", p->table),
                  "a long list is cut");
}

size_t cs_grants_compare(const struct cs_grants *grants, struct cs_buf *missing)
{
    struct comparison c = {.grants = grants, .missing = missing};
    visit_statements(grants->required, check_required, &c);
    return c.required;
}
