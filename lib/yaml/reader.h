/* Parses hand-written YAML into a tree. It accepts every encoding that YAML allows and resolves
 * aliases and merge keys. It rejects duplicate keys, multiple documents and other constructs that
 * YAML parsers disagree about, and reports each with its position and a suggested fix.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

enum cs_yaml_kind {
    CS_YAML_NOTHING, /* null, ~ or an empty value */
    CS_YAML_TEXT,    /* a scalar; the caller converts it to a boolean or number */
    CS_YAML_LIST,
    CS_YAML_MAP
};

/* A node of the tree. */
struct cs_yaml {
    enum cs_yaml_kind kind;
    size_t line; /* line and column start at 1; the column counts characters */
    size_t column;
    const char *text; /* TEXT: UTF-8 without NUL characters; NOTHING: as written */
    /* Number of elements in a LIST or MAP. */
    size_t n;
    const struct cs_yaml **items; /* LIST: its elements; MAP: its values */
    const struct cs_yaml **names; /* MAP: its keys, which are unique scalars */
};

/* Receives the problems found in a file. 'tell' is called once for each; 'what' has no final
 * period. */
struct cs_yaml_problems {
    void (*tell)(void *ctx, size_t line, size_t column, const char *what);
    void *ctx;
    size_t n; /* number of problems so far */
};
/* Reports a printf-style message at the position of the node 'at', and increments p->n. */
void cs_yaml_problem(struct cs_yaml_problems *p, const struct cs_yaml *at, const char *fmt, ...)
    CS_PRINTF(3, 4);
/* A 'tell' callback that keeps only the first problem. 'ctx' is a struct cs_err, which is set to
 * CS_INVALID with a message such as "line 3, column 5: ...". */
void cs_yaml_first_problem(void *ctx, size_t line, size_t column, const char *what);

/* Parses the file's single document into the arena. An empty file gives a CS_YAML_NOTHING node.
 * Aliases share nodes, but never form a cycle. Returns CS_INVALID after reporting to 'problems',
 * CS_LIMIT if the text exceeds 4 MiB, or CS_NOMEM. Any thread may call it. */
enum cs_rc cs_yaml_read(struct cs_bytes file, struct cs_arena *a, const struct cs_yaml **root,
                        struct cs_yaml_problems *problems) CS_MUST_CHECK;

/* Returns the value of the key 'name'. Returns NULL if the key is missing, its value is null, or
 * 'map' is NULL or not a mapping. */
const struct cs_yaml *cs_yaml_member(const struct cs_yaml *map, const char *name);
/* Returns the text of a CS_YAML_TEXT node, and "" for any other node or NULL. */
const char *cs_yaml_text(const struct cs_yaml *n);

/* Parses true, yes, on, false, no or off, as YAML 1.2 and 1.1 spell them. Returns false for any
 * other text. */
bool cs_yaml_boolean(const char *text, bool *out);
/* Parses an integer in a YAML 1.2 form: 12, +12, 0x0C, 0o14 or 1.2e1. Returns false for any other
 * text. */
bool cs_yaml_integer(const char *text, int64_t *out);
/* Appends 'text' to 'out' as a double-quoted scalar, escaped so that any parser reads it back
 * unchanged. */
enum cs_rc cs_yaml_quote(const char *text, struct cs_buf *out, struct cs_err *err) CS_MUST_CHECK;
