/* Writes the mails about configuration changes and drafts. Does no I/O. Each function writes the
 * subject, the title and everything after the greeting. 'link' is NULL if the recipient cannot sign
 * in.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail_data.h"

struct document;

/* Writes the mail about changed signing policies and certificates. */
void change_text_changes(struct document *d, const struct mail_story *s, const char *link);
/* Writes the mail about new and rotated API tokens. */
void change_text_tokens(struct document *d, const struct mail_story *s, const char *link);
/* Writes the mail about a draft that waits for signatures. s->notice->code is the draft's id. */
void change_text_draft(struct document *d, const struct mail_story *s, const char *link);
