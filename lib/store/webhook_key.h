/* Stores the key that webhook URLs are sealed with (config/webhook_url.h). It is one row of the
 * table 'installation', so every backup of the database has it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "config/webhook_url.h"

/* Creates the key unless the database has one already. */
enum cs_rc cs_webhook_key_create(struct cs_db *db, struct cs_err *err) CS_MUST_CHECK;

/* Reads the key. Returns CS_DENIED ("webhook.url_lost") if the database has none, and CS_RETRY if
 * the database is unavailable. */
enum cs_rc cs_webhook_key_read(struct cs_db *db, struct cs_arena *a,
                               uint8_t out[CS_WEBHOOK_KEY_BYTES], struct cs_err *err) CS_MUST_CHECK;

/* Returns the URL of a revision, whether it is sealed or (in old revisions) in clear. Fails like
 * cs_webhook_key_read and cs_webhook_url_open. */
enum cs_rc cs_webhook_key_open_url(struct cs_db *db, const Cs__Config__Webhook *m,
                                   struct cs_arena *a, const char **out,
                                   struct cs_err *err) CS_MUST_CHECK;
