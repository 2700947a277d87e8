/* Queues the mails about freezes and thaws, and loads their template data.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail/story.h"

/* Queues mails for unreported freezes and thaws, and for submitters whose files have become
 * blocked. Ignores freezes that predate the first poll by any notifier. */
enum cs_rc freeze_alerts_poll(struct reader *r, struct cs_err *err) CS_MUST_CHECK;

/* Loads the template data of a MAIL_FROZEN or MAIL_THAWED mail just before it is sent
 * (freeze_data.c). 'asked' is the revision that caused the mail. Returns CS_CONFLICT
 * "notice.over" if the freeze has changed state since. */
enum cs_rc freeze_data_for_admin(struct reader *r, const struct delivery *d,
                                 const struct Cs__Config__ConfigChanged *asked,
                                 struct mail_story *out, struct cs_err *err) CS_MUST_CHECK;
/* Like freeze_data_for_admin(), for MAIL_HELD. Also returns CS_CONFLICT "notice.over" if none of
 * the recipient's files is waiting any more. */
enum cs_rc freeze_data_for_submitter(struct reader *r, const struct delivery *d,
                                     const struct cs_event *asked, struct mail_story *out,
                                     struct cs_err *err) CS_MUST_CHECK;
/* For a mail to an approver, sets out->mail.stop if a freeze blocks the request. */
enum cs_rc freeze_data_for_approver(struct reader *r, struct story *out,
                                    struct cs_err *err) CS_MUST_CHECK;
