/* Erases a user's personal data from the database.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"

#include "proto/config.pb-c.h"

/* If 'body' is a user marked as forgotten, deletes their name, address, key, settings and
 * credentials. Their personal texts become unreadable. Runs in the caller's transaction. */
enum cs_rc personal_data_erase(struct cs_db *db, const ProtobufCMessage *body,
                               struct cs_err *err) CS_MUST_CHECK;
