/* Decrypts the links for setting a password, which gateways encrypt for the notifiers.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "story.h"

struct Cs__Events__AccountLinkToMail;

/* A decrypted link, allocated in the reader's arena. */
struct password_link {
    const char *url;
    struct mail_user by; /* the user who sent the invitation */
    int64_t expires_at_ms;
    bool registration; /* it creates an organization, and its recipient is not a user yet */
};

/* Verifies and decrypts the link for 'user_id'. Returns CS_DENIED if no gateway signed it or it
 * is for another user. Returns CS_CONFLICT if it has expired or was not encrypted for this
 * notifier's current key. */
enum cs_rc password_link_open(struct reader *r, const struct Cs__Events__AccountLinkToMail *m,
                              const char *user_id, struct password_link *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Reads the address for which a registration link was requested. Returns CS_NOT_FOUND if the link
 * was used or has expired. */
enum cs_rc password_link_registrant(struct reader *r, const char *link_id, const char **address,
                                    struct cs_err *err) CS_MUST_CHECK;
