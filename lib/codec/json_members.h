/* Reads and sets the members of JSON objects. The readers accept NULL or any other JSON value in
 * place of an object, and treat a member of another type as missing.
 *
 * The functions are inline and need only jansson, so the client-only build and the adapters can use
 * them without linking this library. Do not include another header of the project here.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <jansson.h>
#include <stdbool.h>

/* Returns the string member 'name', or NULL if it is missing. The string is borrowed from
 * 'object'. */
static inline const char *cs_json_string(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

/* Returns the string member 'name', or "" if it is missing. The string is borrowed from
 * 'object'. */
static inline const char *cs_json_text(const json_t *object, const char *name)
{
    const char *text = cs_json_string(object, name);
    return text == NULL ? "" : text;
}

/* Returns the integer member 'name', or 0 if it is missing. A real such as 1.0 is no integer. */
static inline json_int_t cs_json_integer(const json_t *object, const char *name)
{
    return json_integer_value(json_object_get(object, name));
}

/* Returns whether the member 'name' is the JSON value true. */
static inline bool cs_json_is_true(const json_t *object, const char *name)
{
    const json_t *value = json_object_get(object, name);
    return json_is_true(value);
}

/* Sets the member 'name' to a copy of 'text'. Leaves 'object' unchanged if 'text' is NULL, empty or
 * not valid UTF-8, or if memory runs out. */
static inline void cs_json_set_text(json_t *object, const char *name, const char *text)
{
    if (text != NULL && text[0] != '\0')
        json_object_set_new(object, name, json_string(text));
}
