/* Reads the published trust registry from MariaDB. The gateway stores its versions in
 * config_revisions like those of an entity, so every daemon with a database can find the latest
 * one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "adapter/mariadb/mariadb.h"
#include "base/uuid.h"
#include "trust/reload.h"
#include "trust/trust.h"

/* Writes the entity id under which the registry's versions are stored. */
void cs_registry_id(const char *environment, char out[CS_UUID_TEXT]);
/* Sets *out to the highest version published in the environment, or to 0 if there is none.
 * Returns CS_RETRY as cs_db_query() does. */
enum cs_rc cs_registry_published(struct cs_db *db, const char *environment, uint64_t *out,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Checks a daemon's registry against the published one. Returns CS_DENIED "trust.older" if a
 * higher version was published (see cs_trust_least), or "trust.floor_signatures" if 'trust' is
 * not a valid successor (see cs_trust_follows). The daemon must then exit. Returns CS_RETRY
 * while the database is unavailable. */
enum cs_rc cs_registry_not_older(struct cs_db *db, const struct cs_trust *trust,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Checks the current registry of 'live' as cs_registry_not_older() does. Before it returns
 * CS_DENIED, it tries to get a newer registry with cs_reloader_sync(). */
enum cs_rc cs_registry_catch_up(struct cs_db *db, struct cs_reloader *live,
                                struct cs_err *err) CS_MUST_CHECK;
