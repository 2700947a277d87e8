/* Creates and verifies the one-time links that create an organization. A first-run link works only
 * while the installation has no organization. A registration link confirms an e-mail address. The
 * database holds only a keyed hash of each token. Functions that take a call need c->db.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

/* A link, in the call's arena. */
struct signup_link {
    char id[CS_UUID_TEXT];
    const char *email; /* NULL for a first-run link */
    int64_t expires_at_ms;
    const char *url; /* only signup_link_create sets it */
};

/* Sets *out to whether the installation has no organization. */
enum cs_rc signup_is_first_run(struct call *c, bool *out, struct cs_err *err) CS_MUST_CHECK;
/* Creates a registration link for 'email', or a first-run link if 'email' is NULL. Returns
 * CS_CONFLICT "signup.done" for a first-run link if an organization exists, and CS_RETRY if the
 * database lacks the migration. */
enum cs_rc signup_link_create(struct call *c, const char *email, struct signup_link *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Finds the link of a token. Returns CS_DENIED "signup.link" unless the link can be used now. */
enum cs_rc signup_link_verify(struct call *c, const char *token, struct signup_link *out,
                              struct cs_err *err) CS_MUST_CHECK;
/* Deletes a link that was used, and all first-run links. */
enum cs_rc signup_link_delete(struct call *c, const struct signup_link *link,
                              struct cs_err *err) CS_MUST_CHECK;
/* Runs periodically; 'gateway' is the struct gateway. It logs one first-run link if the
 * installation has no organization, and deletes expired links. Returns the next pause in ms. */
int64_t signup_links_tick(void *gateway);
