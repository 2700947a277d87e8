/* Generates a first artifact configuration for an artifact. The configuration signs the unsigned
 * programs and verifies those that are already signed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/file_slice.h"
#include "format/container.h"

struct cs_format;

/* The inputs of cs_plan_suggest(). 'room' and 'limits' are as in struct cs_plan. */
struct cs_suggest {
    const struct cs_file_slice *artifact;
    const char *name; /* the artifact's file name */
    struct cs_spool *room;
    struct cs_unpack limits;
    /* format lookup; NULL means cs_format_find */
    const struct cs_format *(*formats)(const char *name);
};

/* Appends to 'xml' a configuration that cs_plan_make() accepts for the same artifact, using 'a' for
 * working memory. Returns CS_INVALID with "suggest.format" (neither a signable file nor a ZIP
 * archive) or "suggest.nothing" (nothing to sign), or CS_LIMIT ("suggest.too_large"). */
enum cs_rc cs_plan_suggest(const struct cs_suggest *s, struct cs_arena *a, struct cs_buf *xml,
                           struct cs_err *err) CS_MUST_CHECK;
