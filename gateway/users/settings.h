/* Reads users' own settings: time zone, mail preferences, and a substitute approver for an
 * absence. settings_update.c changes them.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "gateway.h"

#include "proto/store.pb-c.h"

#include <jansson.h>

/* Returns the user's settings in the call's arena, or NULL if there are none or the table does
 * not exist yet. Needs c->db. */
const Cs__Store__Settings *settings_read(struct call *c, const char *user_id);
/* Returns the settings as JSON, which the caller releases. NULL yields the defaults. */
json_t *settings_document(const Cs__Store__Settings *s);
/* Returns the end of the user's current absence, during which a substitute is asked, or 0 if
 * they are not absent. */
int64_t settings_away_until(const Cs__Store__Settings *s);
/* Parses the mail preference "all", "needed" or "none" into *out. Returns false for any other text
 * and for NULL. */
bool settings_parse_mails(const char *text, Cs__Store__Mails *out);
