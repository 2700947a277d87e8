/* Converts between protobuf-c fields and the project's own types without copying. protobuf-c has no
 * const fields, so these functions cast const away. Never write through a field that they return.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/buf.h"

#include <protobuf-c/protobuf-c.h>

/* Returns 's' as a string field. 's' must outlive the message, and may be NULL. */
static inline char *cs_field_text(const char *s)
{
    union {
        const char *in;
        char *out;
    } u = {.in = s};
    return u.out;
}

/* Returns 'b' as a bytes field. The bytes must outlive the message. */
static inline ProtobufCBinaryData cs_field_data(struct cs_bytes b)
{
    union {
        const uint8_t *in;
        uint8_t *out;
    } u = {.in = b.ptr};
    return (ProtobufCBinaryData){.data = u.out, .len = b.len};
}

/* Returns a view of a bytes field, valid as long as the message is. */
static inline struct cs_bytes cs_field_bytes(const ProtobufCBinaryData *d)
{
    return cs_bytes(d->data, d->len);
}
