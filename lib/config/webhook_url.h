/* Seals a webhook's URL. The URL is a secret for Slack and Teams, and revisions go into Kafka and
 * the audit log. A revision holds the ciphertext, and only MariaDB holds the key.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "base/buf.h"

#include "proto/config.pb-c.h"

enum { CS_WEBHOOK_KEY_BYTES = 32 };

/* Returns the part of 'url' that anyone may see: "https://chat.example.com/[hidden]". The text is
 * in the arena. Returns NULL without memory. */
const char *cs_webhook_url_mask(const char *url, struct cs_arena *a);

/* Returns whether 'url' has the form that cs_webhook_url_mask returns. */
bool cs_webhook_url_is_masked(const char *url);

/* Replaces m->url with m->sealed_url and m->masked_url, both in the arena. m->url becomes empty, so
 * that a notifier that does not know sealed URLs sends nothing. The ciphertext is bound to the ids
 * of the webhook and its organization. */
enum cs_rc cs_webhook_url_seal(const uint8_t key[CS_WEBHOOK_KEY_BYTES], Cs__Config__Webhook *m,
                               struct cs_arena *a, struct cs_err *err) CS_MUST_CHECK;

/* Decrypts m->sealed_url into the arena. Returns CS_DENIED ("webhook.url_lost") if another key
 * sealed it, if it belongs to another webhook, or if m->masked_url names another host. */
enum cs_rc cs_webhook_url_open(const uint8_t key[CS_WEBHOOK_KEY_BYTES],
                               const Cs__Config__Webhook *m, struct cs_arena *a, const char **out,
                               struct cs_err *err) CS_MUST_CHECK;

/* Overwrites with '*' each part of text[0..n) that repeats the path or query of 'url'. Error pages
 * often quote the path that was requested. */
void cs_webhook_url_redact(const char *url, char *text, size_t n);
