/* Reports the state of the database schema in /readyz. The check "schema" fails while there is no
 * schema. The check "migrations" names pending migrations but leaves the daemon ready, because new
 * programs run before their migration during a rolling upgrade.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/service.h"

struct cs_schema_watch;

/* Starts a thread that checks the schema every few seconds, until all migrations are applied. The
 * caller passes *out to cs_schema_watch_stop, also after an error. */
enum cs_rc cs_schema_watch_start(struct cs_app *app, struct cs_schema_watch **out,
                                 struct cs_err *err) CS_MUST_CHECK;
/* Stops the thread and frees 'w', which may be NULL. */
void cs_schema_watch_stop(struct cs_schema_watch *w);
