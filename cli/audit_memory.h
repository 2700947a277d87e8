/* What an audit that found nothing wrong leaves beside the trust root: the log's tree as it was
 * then, and behind it what judging needs to go on. See docs/explanation/audit-log.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_state.h"
#include "tlog/checkpoint.h"
#include "tlog/edge.h"

struct audit_question;

enum { AUDIT_WHERE = 4096 };

struct audit_memory {
    bool known;                /* the last audit under this trust root left a checkpoint */
    struct audit_state *state; /* behind the head; NULL: everything has to be read again */
    char why[200];             /* then: the reason, or "" when there was no audit */
    /* The head of the file. */
    uint8_t program[32];
    uint8_t root[32];
    char origin[CS_NOTE_NAME];
    char where[AUDIT_WHERE];
    int64_t at_ms;
    struct cs_tlog_head head;
    struct cs_tlog_edge edge;
};

/* Reads the file that q->remember names. Whatever is wrong with it, the audit can be made:
 * CS_NOMEM alone is an error. */
enum cs_rc audit_memory_open(const struct audit_question *q, struct audit_memory **out,
                             struct cs_err *err) CS_MUST_CHECK;
void audit_memory_free(struct audit_memory *m);
void audit_memory_freep(struct audit_memory **m);

/* Begins a new file for the log that q names, with that tree; the caller writes the rest behind the
 * head and commits it. */
enum cs_rc audit_memory_create(const struct audit_question *q, const char *origin,
                               const struct cs_tlog_edge *edge, struct audit_state **out,
                               struct cs_err *err) CS_MUST_CHECK;
