/* Keeps webhook URLs out of revisions (config/webhook_url.h). Clients send and receive the plain
 * 'url' field: the gateway seals it on the way in and opens or masks it on the way out.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "changes.h"

/* Returns the body of 'e' as the caller may see it, in the call's arena. A webhook has its full URL
 * if the caller may manage webhooks and the URL can be decrypted, and its masked URL otherwise.
 * Other entities are returned unchanged. The result is empty without memory. */
struct cs_bytes webhook_urls_visible_body(struct call *c, const struct view_entity *e);

/* Drops the webhook changes that alter nothing, if the caller may not manage webhooks. Such a
 * caller sees masked URLs, so 'config apply' takes an unchanged file for a change. */
void webhook_urls_drop_unchanged(struct call *c, struct changes *ch);

/* Seals the URL of each webhook among the changes; needs c->db. A masked URL keeps the current one.
 * Returns CS_INVALID ("webhook.url_masked") if there is no current URL with that host. */
enum cs_rc webhook_urls_seal(struct call *c, struct changes *ch, struct cs_err *err) CS_MUST_CHECK;

/* Returns whether two revisions have different URLs that look the same when they are masked. */
bool webhook_urls_differ_in_secret(struct call *c, const Cs__Config__Webhook *before,
                                   const Cs__Config__Webhook *after);
