/* Reads selected leaves through the log's index, without reading the whole log.
 *
 * Each leaf is verified with an inclusion proof against the signed checkpoint. This module
 * cannot detect leaves that the index omits, so the caller must check that its records are
 * complete.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_open.h"

struct audit_index_read;

/* Opens the log for indexed reads. Fills *o as audit_open does, but reads only the registries.
 * Returns CS_NOT_FOUND if the index is missing or far behind the log, and CS_DENIED if the data
 * does not match the signed checkpoint. After any error, reading the whole log may still
 * succeed. */
enum cs_rc audit_index_read_open(const struct audit_question *q, struct audit_opened *o,
                                 struct audit_index_read **out, struct cs_err *err) CS_MUST_CHECK;
/* Frees the reader. Accepts NULL. */
void audit_index_read_close(struct audit_index_read *p);
/* Frees *p and sets it to NULL, for CS_AUTO. */
void audit_index_read_freep(struct audit_index_read **p);

/* Calls fn, oldest first, for each leaf whose record has the key 'key' or lists signing
 * operations of that request. The key "cs.config" selects that whole topic. Returns the same
 * errors as audit_index_read_open, or the error from fn. */
enum cs_rc audit_index_read(struct audit_index_read *p, const char *key, void *self,
                            enum cs_rc (*fn)(void *self, const struct audit_leaf *l,
                                             struct cs_err *err),
                            struct cs_err *err) CS_MUST_CHECK;

/* Prints to stderr that the whole log will be read, and why. Prints nothing if no log was found. */
void audit_index_read_print_fallback(const struct audit_opened *o, const char *why);
