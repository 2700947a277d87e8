/* Declares the helpers that the source files of this library share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "summary/summary.h"

/* Points *item at the next serialized item in the manifest bytes *rest, and advances *rest. *item
 * is empty at the end. Returns CS_INVALID "message.malformed" for bad input. */
enum cs_rc summary_next_item(struct cs_bytes *rest, struct cs_bytes *item,
                             struct cs_err *err) CS_MUST_CHECK;
/* Returns 'last' if it equals 'text', otherwise a copy of 'text' in the arena, or NULL if that is
 * full. This saves memory, because neighboring items share most of their strings. */
const char *summary_intern(struct cs_arena *a, const char *text, const char *last);

/* A string of n bytes that is compared without regard to case. */
struct survey_text {
    const char *at;
    size_t n;
};
#define SURVEY_TEXT(text) ((struct survey_text){.at = (text), .n = strlen(text)})
/* The n most frequent strings and the number of files for each. 'others' counts all remaining
 * files. */
struct survey_tally {
    struct survey_text texts[CS_SUMMARY_COUNTS];
    size_t files[CS_SUMMARY_COUNTS];
    size_t n;
    size_t others;
};
/* Sorts 'texts' in place and counts how often each occurs. */
void survey_tally(struct survey_text *texts, size_t n, struct survey_tally *out);
/* Sets s->order to the items in order of importance. Returns CS_NOMEM if the arena is full. */
enum cs_rc survey_order(struct cs_summary *s, struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;

/* Returns the value of one attribute, such as "CN", of a distinguished name (RFC 2253), allocated
 * in the arena. Returns NULL if it is missing or the arena is full. */
const char *survey_name_part(const char *name, const char *part, struct cs_arena *a);
