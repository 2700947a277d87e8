/* Reads and validates the members of a JSON request body. Errors are collected by member name,
 * and json_fields_finish reports them all in one response.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

enum { JSON_FIELDS_MAX = 16 };

/* The state of the reader. Initialize it with {.c = c}. */
struct json_fields {
    struct call *c;
    const char *names[JSON_FIELDS_MAX]; /* the members requested so far */
    size_t n;
    struct json_t *errors; /* NULL until the first error */
};

/* Returns a string member, borrowed from the body, or NULL if it is absent, null or empty. That
 * is an error if 'needed' is true. A value that is not a string or exceeds 'most' bytes is an
 * error and also yields NULL. */
const char *json_fields_text(struct json_fields *f, const char *name, size_t most, bool needed);
/* Like json_fields_text, for a UUID. The result is in lower case and in the call's arena. */
const char *json_fields_id(struct json_fields *f, const char *name, bool needed);
/* Returns an integer member from 'low' to 'high', or 'missing' if it is absent or invalid. */
int64_t json_fields_number(struct json_fields *f, const char *name, int64_t low, int64_t high,
                           int64_t missing);
/* Returns a boolean member, or 'missing' if it is absent. */
bool json_fields_boolean(struct json_fields *f, const char *name, bool missing);
/* Returns a list of at most 'most' strings in the call's arena, and its length in *n. *said is
 * false if the member is absent. */
char **json_fields_texts(struct json_fields *f, const char *name, size_t most, size_t *n,
                         bool *said);
/* Returns an object member, borrowed from the body, or NULL if it is absent. The caller
 * validates its contents. */
struct json_t *json_fields_object(struct json_fields *f, const char *name);
/* Returns a time such as 2026-12-31T23:59:59Z in milliseconds, or 0 if it is absent. */
int64_t json_fields_time(struct json_fields *f, const char *name);

/* Records an error for the member 'name'. */
void json_fields_error(struct json_fields *f, const char *name, const char *fmt, ...)
    CS_PRINTF(3, 4);
/* Returns true if there were no errors. Otherwise it answers 400 with all of them and returns
 * false. A member that was never requested is an error. */
bool json_fields_finish(struct json_fields *f);
