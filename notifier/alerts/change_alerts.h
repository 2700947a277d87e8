/* Mails administrators about changed signing policies and certificates, new API tokens, and drafts
 * that wait for signatures.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail/story.h"

/* Queues the mails for the changes and drafts that no notifier has processed yet. Changes that were
 * made together share one mail. Anything older than the first call by any notifier is ignored. */
enum cs_rc change_alerts_poll(struct reader *r, struct cs_err *err) CS_MUST_CHECK;

/* Fills 'n' for a mail of the kind MAIL_CHANGES or MAIL_TOKENS, from the signed revisions. Returns
 * CS_CONFLICT if none of them is left to report. */
enum cs_rc change_alerts_load_changes(struct reader *r, const struct delivery *d,
                                      struct mail_notice *n, struct cs_err *err) CS_MUST_CHECK;
/* Fills 'n' and the story's actor for a mail of the kind MAIL_DRAFT. Returns CS_CONFLICT if the
 * draft was signed or discarded. */
enum cs_rc change_alerts_load_draft(struct reader *r, const struct delivery *d, struct story *out,
                                    struct mail_notice *n, struct cs_err *err) CS_MUST_CHECK;
