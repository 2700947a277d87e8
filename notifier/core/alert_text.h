/* Defines when administrators get an alert, which of them get it, and its text. Alerts cover
 * matters such as expiring certificates, blocked requests and role changes. Does no I/O.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "mail_data.h"

#include "proto/config.pb-c.h"

struct document;

/* Returns which expiry warning is due, as days before expiry: 60, 30, 14, 7 or 1. Returns 0 if
 * none is due yet, or if the certificate has expired or is revoked (revoked_ms is not 0). */
unsigned notice_expiry_days(int64_t not_after_ms, int64_t revoked_ms, int64_t now_ms);

/* Returns true if requests with this waiting code stay blocked until a person intervenes. */
bool notice_needs_intervention(const char *waiting_code);

/* Returns true if the user should get alerts of this kind: an active person (not a CI user) with
 * a relevant administrator role. */
bool notice_is_recipient(const Cs__Config__User *u, enum mail_kind kind);

enum { NOTICE_ROLES = 8 };
/* The administrator roles that a user gained ('given') and lost ('taken'). */
struct notice_roles {
    const char *given[NOTICE_ROLES];
    size_t n_given;
    const char *taken[NOTICE_ROLES];
    size_t n_taken;
};
/* Compares the administrator roles in two revisions of a user. Pass NULL if the user did not
 * exist before or does not exist now. A disabled user has no roles. The caller does not free the
 * role names. */
struct notice_roles notice_roles_changed(const Cs__Config__User *before,
                                         const Cs__Config__User *after);

/* Writes the alert about an expiring certificate. This and the following functions write the
 * subject, the title and everything after the greeting. 'link' leads to the certificate's page;
 * it is NULL if the recipient cannot sign in. */
void notice_expiring(struct document *d, const struct mail_story *s, const char *link);
/* Writes the alert about changed administrator roles. */
void notice_roles(struct document *d, const struct mail_story *s);
/* Writes the alert about blocked requests. 'link' leads to the first of them; it is NULL if the
 * recipient cannot sign in. */
void notice_stuck(struct document *d, const struct mail_story *s, const char *link);
/* Writes the alert about a quarantined record. */
void notice_quarantined_record(struct document *d, const struct mail_story *s);
/* Writes the alert about failed sign-ins. If s->notice names no person, the attempts were on
 * unknown accounts or on many accounts. */
void notice_signins(struct document *d, const struct mail_story *s);
/* Writes the alert about an alarm that the auditor raised. */
void notice_alarm_raised(struct document *d, const struct mail_story *s);
/* Writes the mail about a certificate whose key needs an assignment. */
void notice_key_owner(struct document *d, const struct mail_story *s);
