/* Composes the text of mails about freezes, and about requests whose policy or API token was
 * revoked before signing. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "mail_data.h"

struct document;

/* Writes the subject, the title and everything after the greeting of the mail that reports a
 * freeze to administrators. 'link' leads to the freeze's page; it is NULL if the recipient
 * cannot sign in. */
void freeze_text_frozen(struct document *d, const struct mail_stop *s, const char *link);
/* Like freeze_text_frozen(), for the mail that reports a thaw. */
void freeze_text_thawed(struct document *d, const struct mail_stop *s, const char *link);
/* Like freeze_text_frozen(), for the mail that tells a submitter which files are waiting for a
 * thaw. 'link' leads to the waiting requests. */
void freeze_text_held(struct document *d, const struct mail_stop *s, const char *link);

/* Adds one line to a mail about a frozen request: who froze signing and why, followed by
 * 'what_now'. Adds nothing if 's' is NULL. */
void freeze_text_note(struct document *d, const struct mail_stop *s, const char *what_now);
/* If the failure code means that the policy revision or the API token was revoked, adds a
 * paragraph that explains this and what to do. Adds nothing for other codes. The caller must
 * have sanitized 'policy'. */
void freeze_text_revoked(struct document *d, const char *code, const char *policy);

/* Returns the path of a freeze's page, relative to the public URL. For example, "policy
 * hello/release-signing" becomes "/stop/policy/hello/release-signing". Returns NULL if the arena
 * is full. */
const char *freeze_page_path(struct cs_arena *a, const char *command);
