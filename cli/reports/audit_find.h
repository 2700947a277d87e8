/* Finds the signing requests of a file in the audit log.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit/reading/audit_open.h"
#include "digest/identify.h"

/* How an event refers to a file, from the weakest to the strongest. */
enum audit_match {
    AUDIT_MATCH_NONE,
    AUDIT_MATCH_SUBMITTED, /* the file was submitted */
    AUDIT_MATCH_MODIFIED,  /* the file has the request's signature, but is not what it returned */
    AUDIT_MATCH_SIGNATURE, /* the Authenticode digest and the signature match */
    AUDIT_MATCH_SIGNED     /* the request returned the file */
};

/* Searches the files inside an artifact for a SHA-256 of 32 bytes. A verified InspectionCompleted
 * yields the submitted files and a SigningCompleted the signed ones; other events yield nothing. A
 * blob that the log lacks is skipped. Returns CS_RETRY if the log is unavailable. */
enum cs_rc audit_find_inner(struct cs_log_source *source, const struct cs_event *e,
                            const uint8_t *sha256, enum audit_match *out,
                            struct cs_err *err) CS_MUST_CHECK;

/* The request that matches a file best. Among equals, it is the newest. */
struct audit_found {
    char request_id[37];
    enum audit_match match;
};

/* Reads the whole log and fills *out. Returns CS_NOT_FOUND if no request matches. */
enum cs_rc audit_find_file(const struct audit_question *q, const struct cs_identity *file,
                           struct audit_report *report, struct audit_found *out,
                           struct cs_err *err) CS_MUST_CHECK;
