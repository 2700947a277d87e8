/* Applies users' notification preferences and out-of-office substitutions. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail.h"

#include "proto/store.pb-c.h"

/* Describes a mail that is about to be queued. */
struct planned_mail {
    enum mail_kind kind;
    const char *policy_id;
    bool own;   /* the recipient submitted the file */
    bool bad;   /* the request ended unsigned, so the submitter must act */
    bool coded; /* the policy accepts no approval without the code in the mail */
};

/* Returns true if the user's settings allow this mail. If 'settings' is NULL, every mail is
 * allowed. */
bool preferences_allow(const Cs__Store__Settings *settings, const struct planned_mail *w);

/* An invited approver and their settings. */
struct approver_settings {
    const char *user_id;
    const Cs__Store__Settings *settings; /* NULL if the user has no settings */
};

/* Returns true if the user is out of office at 'now_ms'. Accepts NULL settings. */
bool preferences_is_absent(const Cs__Store__Settings *settings, int64_t now_ms);
/* Returns true if the approver all[who] need not be asked. That requires that the approver is
 * out of office, that their substitute is in the list and present, and that at least 'missing'
 * approvers are present. */
bool preferences_has_substitute(const struct approver_settings *all, size_t n, size_t who,
                                size_t missing, int64_t now_ms);
