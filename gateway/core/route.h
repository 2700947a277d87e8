/* Paths to routes: case-insensitive, trailing slash optional. Pure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/uuid.h"

#include <stdbool.h>
#include <stddef.h>

/* Identifies a route. route_table.h defines all ids except the first and the last. */
enum route_id {
    ROUTE_NONE,
#define ROUTE(method, path, id, ...) id,
#define ROUTE_ALSO(...)
#include "route_table.h"
    ROUTE_FILE /* the web application's files */
};

enum { ROUTE_NAME = 64 };

struct route {
    enum route_id id;
    size_t row; /* the index in route_table.h; unused for ROUTE_NONE and ROUTE_FILE */
    char organization[CS_UUID_TEXT]; /* "" where the path names none */
    char request[CS_UUID_TEXT];
    char pool[ROUTE_NAME];
    const struct cs_kind *kind; /* of the entity; NULL: the organisation itself, or none */
    bool wrong_method;          /* the path exists, but not for this method */
    bool bad_id;                /* an id in the path is not a UUID, a name no name */
};

/* 'path' is decoded, without the query. */
struct route route_find(const char *method, const char *path);

enum { ROUTE_METHODS = 40 };
/* What the path takes, for the header Allow: "GET, HEAD, POST". */
void route_methods(const char *path, char out[ROUTE_METHODS]);
