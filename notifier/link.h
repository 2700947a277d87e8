/* Links to choose a password, as gateways seal them for the notifiers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "story.h"

struct Cs__Events__AccountLinkToMail;

/* In the reader's arena. */
struct link_to_mail {
    const char *url;
    struct mail_user by; /* who invites */
    int64_t expires_at_ms;
};

/* CS_DENIED: no gateway made it, or for somebody else; CS_CONFLICT: its time is over, or no key of
 * ours opens it any more. */
enum cs_rc link_open(struct reader *r, const struct Cs__Events__AccountLinkToMail *m,
                     const char *user_id, struct link_to_mail *out,
                     struct cs_err *err) CS_MUST_CHECK;
