/* Creates and verifies the links with which users set a password. A link works once, expires,
 * and is bound to the current version of the account.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "accounts.h"

/* Describes the link to create. */
struct password_link_options {
    const struct Cs__Config__User *user;
    bool invitation;           /* an administrator's invitation; otherwise a password reset */
    bool resets_second_factor; /* invitations only */
};

/* Creates a link in the call's arena and stores its expiry. An invitation invalidates all
 * earlier links. Needs c->db. */
enum cs_rc password_link_create(struct call *c, const struct password_link_options *o,
                                const char **out, int64_t *expires_at_ms,
                                struct cs_err *err) CS_MUST_CHECK;
/* Revokes the user's unused invitation, if there is one. Needs c->db. */
enum cs_rc password_link_revoke(struct call *c, const char *user_id,
                                struct cs_err *err) CS_MUST_CHECK;
/* A verified link, with its user and account. */
struct password_link {
    const Cs__Accounts__Link *link;
    const struct Cs__Config__User *user;
    Cs__Accounts__Account *account;
};
/* Verifies a link's token and fills *out. If the link is invalid, used or expired, it answers
 * 403 and returns false. */
bool password_link_verify(struct call *c, const char *token, struct password_link *out);
/* Creates a link and publishes it to Kafka, encrypted for the notifiers, which mail it. Needs
 * c->db, and releases it before publishing. Returns CS_RETRY if the outcome is unknown. */
enum cs_rc password_link_send(struct call *c, const struct password_link_options *o,
                              int64_t *expires_at_ms, struct cs_err *err) CS_MUST_CHECK;
/* Publishes a registration link (instance/signup_links.h) in the same way. Neither a user nor an
 * organization exists yet, so the event has 'link_id' as both ids; notifiers recognize it by that.
 */
enum cs_rc password_link_send_registration(struct call *c, const char *link_id, const char *url,
                                           int64_t expires_at_ms, struct cs_err *err) CS_MUST_CHECK;
