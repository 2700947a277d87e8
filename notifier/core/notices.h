/* What administrators are told without a request of theirs: certificates that end, what needs
 * somebody, who became one of them. The rules and the words. Pure.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail.h"

#include "proto/config.pb-c.h"

struct document;

/* 60, 30, 14, 7 or 1: how many days before the end the notice is that is due now. 0: none is, or it
 * has ended, or was revoked (0: it was not). */
unsigned notice_expiry_days(int64_t not_after_ms, int64_t revoked_ms, int64_t now_ms);

/* Whether requests that wait for this go on only when somebody does something. */
bool notice_needs_somebody(const char *waiting_code);

/* Whether they get such a notice: people who are there and have a role that has to do with it. */
bool notice_hears(const Cs__Config__User *u, enum mail_kind kind);

enum { NOTICE_ROLES = 8 };
struct notice_roles {
    const char *given[NOTICE_ROLES];
    size_t n_given;
    const char *taken[NOTICE_ROLES];
    size_t n_taken;
};
/* Administrators' roles that somebody has now and had not, and the other way round. NULL: there is,
 * or was, no such user. Who is disabled has none. Borrowed from the two. */
struct notice_roles notice_roles_changed(const Cs__Config__User *before,
                                         const Cs__Config__User *after);

/* The words of each kind: everything after the greeting, subject and title too. */
void notice_expiring(struct document *d, const struct mail_story *s);
void notice_roles(struct document *d, const struct mail_story *s);
/* 'link' leads to the first request; NULL: the recipient cannot sign in. */
void notice_stuck(struct document *d, const struct mail_story *s, const char *link);
void notice_quarantined_record(struct document *d, const struct mail_story *s);
/* Without a person: nobody's account, or many. */
void notice_signins(struct document *d, const struct mail_story *s);
void notice_alarm_raised(struct document *d, const struct mail_story *s);
/* Writes the mail about a certificate whose key needs an assignment. */
void notice_key_owner(struct document *d, const struct mail_story *s);
