/* Reads and writes the file from which the next audit resumes.
 *
 * The file is a sequence of values, tables and runs of records, followed by its SHA-256. Each
 * transfer function reads or writes, depending on how the file was opened. A module therefore
 * saves and restores its state with the same code, and the two cannot diverge.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "audit_table.h"
#include "base/buf.h"

struct audit_resume_file;

/* Opens a file for reading and verifies its digest. Returns CS_NOT_FOUND, CS_INVALID
 * ("audit.state_damaged"), or CS_RETRY on an I/O error. */
enum cs_rc audit_resume_file_open(const char *path, struct audit_resume_file **out,
                                  struct cs_err *err) CS_MUST_CHECK;
/* Starts writing a new file. It replaces 'path' only when it is committed. */
enum cs_rc audit_resume_file_create(const char *path, struct audit_resume_file **out,
                                    struct cs_err *err) CS_MUST_CHECK;
/* Appends the digest and replaces the old file. Returns CS_RETRY if any transfer failed. */
enum cs_rc audit_resume_file_commit(struct audit_resume_file *s, struct cs_err *err) CS_MUST_CHECK;
/* Closes the file and discards uncommitted output. Accepts NULL. */
void audit_resume_file_free(struct audit_resume_file *s);
/* Frees *s and sets it to NULL, for CS_AUTO. */
void audit_resume_file_freep(struct audit_resume_file **s);

/* Returns whether the file was opened for reading. */
bool audit_resume_file_is_reading(const struct audit_resume_file *s);
/* Returns whether a transfer has failed. Failure is permanent, and later reads return zeros. */
bool audit_resume_file_failed(const struct audit_resume_file *s);
/* Marks the file as failed, for example when a reader finds an impossible value. */
void audit_resume_file_fail(struct audit_resume_file *s);

/* Transfers the 'n' bytes at 'p'. */
void audit_resume_file_bytes(struct audit_resume_file *s, void *p, size_t n);
/* Transfers a string that is stored in a buffer of 'size' bytes. */
void audit_resume_file_text(struct audit_resume_file *s, char *text, size_t size);
/* Transfers the contents of a buffer. Reading fails if they exceed the buffer's limit. */
void audit_resume_file_buf(struct audit_resume_file *s, struct cs_buf *b);
/* Transfers a table. Its values must not contain pointers. */
void audit_resume_file_table(struct audit_resume_file *s, struct audit_table *t);
/* Skips 'n' bytes when reading and returns their file offset, or 0 on failure. Read them later
 * through audit_resume_file_dup_fd. */
uint64_t audit_resume_file_skip(struct audit_resume_file *s, uint64_t n);
/* Returns a new descriptor for the file being read, or -1. The caller closes it. It still reads
 * the old contents after the file has been replaced. */
int audit_resume_file_dup_fd(const struct audit_resume_file *s);
