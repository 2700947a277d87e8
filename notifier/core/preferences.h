/* Applies users' notification preferences and out-of-office substitutions. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail.h"

#include "proto/store.pb-c.h"

/* Describes a mail that is about to be queued. */
struct wish {
    enum mail_kind kind;
    const char *policy_id;
    bool own;   /* the recipient submitted the file */
    bool bad;   /* the request ended unsigned, so the submitter must act */
    bool coded; /* the policy accepts no approval without the code in the mail */
};

/* Returns true if the user's settings allow this mail. If 'settings' is NULL, every mail is
 * allowed. */
bool wishes_want(const Cs__Store__Settings *settings, const struct wish *w);

/* An invited approver and their settings. */
struct wisher {
    const char *user_id;
    const Cs__Store__Settings *settings; /* NULL if the user has no settings */
};

/* Returns true if the user is out of office at 'now_ms'. Accepts NULL settings. */
bool wishes_away(const Cs__Store__Settings *settings, int64_t now_ms);
/* Returns true if the approver all[who] need not be asked. That requires that the approver is
 * out of office, that their substitute is in the list and present, and that at least 'missing'
 * approvers are present. */
bool wishes_covered(const struct wisher *all, size_t n, size_t who, size_t missing, int64_t now_ms);
