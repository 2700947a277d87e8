/* Lets an audit resume where the last clean audit ended.
 *
 * A clean audit leaves a file next to the trust root. The file's header holds the log's tree at
 * that time, and the state of the checks follows. docs/explanation/audit-log.md explains what a
 * resumed audit guarantees. SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_resume_file.h"
#include "tlog/checkpoint.h"
#include "tlog/edge.h"

struct audit_question;

enum { AUDIT_WHERE = 4096 };

/* What was read from the previous audit's file. */
struct audit_resume {
    bool known; /* the last audit with this trust root left a checkpoint */
    struct audit_resume_file
        *state;    /* positioned after the header; NULL if the whole log must be read */
    char why[200]; /* why 'state' is NULL; "" if there was no earlier audit */
    /* The file's header. 'program' and 'root' are the SHA-256 of the executable and of the trust
     * root; 'where' is the log's URL or path. */
    uint8_t program[32];
    uint8_t root[32];
    char origin[CS_NOTE_NAME];
    char where[AUDIT_WHERE];
    int64_t at_ms;
    struct cs_tlog_head head;
    struct cs_tlog_edge edge;
};

/* Reads the file q->remember. A missing or unusable file is not an error, because the audit can
 * start from the beginning. The only error is CS_NOMEM. */
enum cs_rc audit_resume_open(const struct audit_question *q, struct audit_resume **out,
                             struct cs_err *err) CS_MUST_CHECK;
/* Frees 'm' and its resume file. Accepts NULL. */
void audit_resume_free(struct audit_resume *m);
/* Frees *m and sets it to NULL, for CS_AUTO. */
void audit_resume_freep(struct audit_resume **m);

/* Starts a new resume file for the log in 'q' and writes its header with the tree 'edge'. The
 * caller writes the remaining state and commits the file. */
enum cs_rc audit_resume_create(const struct audit_question *q, const char *origin,
                               const struct cs_tlog_edge *edge, struct audit_resume_file **out,
                               struct cs_err *err) CS_MUST_CHECK;
