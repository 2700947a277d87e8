/* The mails: what each kind says about a request. Pure; all text is borrowed for the call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"
#include "mail_data.h"

#include <stdint.h>

/* "approval", ...: as in deliveries.kind and DeliveryReported.kind. */
const char *mail_kind_name(enum mail_kind kind);
/* false when there is no such kind. */
bool mail_kind_parse(const char *name, enum mail_kind *out);

/* One mail to one person. The codes are of approval and reminder only. The link is the page where
 * people decide, choose a password, or look at what became of a request: the last only for those
 * who can sign in. */
struct mail_order {
    enum mail_kind kind;
    bool again; /* sent once more because an operator asked, or after five wrong codes */
    const char *recipient;
    const char *link;
    const char *approve; /* 8 characters */
    const char *deny;
    struct mail_user stands_in_for; /* an absent approver; empty if there is none */
    int64_t away_until_ms;
};

struct mail_content {
    const char *subject; /* in the arena; one line, no control characters */
    struct cs_buf text;
    struct cs_buf html;
};
/* Large enough for the worst manifest, so that no artifact can keep its mail from being sent. */
enum { MAIL_ARENA = 4 << 20, MAIL_PART_MAX = 4 << 20 };

void mail_content_done(struct mail_content *c);

/* Fills *out (zeroed by the caller, released with mail_content_done); 'a' has room for MAIL_ARENA.
 * CS_NOMEM, CS_LIMIT; CS_INVALID when an approval mail lacks its link or codes. */
enum cs_rc mail_compose(const struct mail_order *o, const struct mail_story *s, struct cs_arena *a,
                        struct mail_content *out, struct cs_err *err) CS_MUST_CHECK;
