/* Gives a daemon the trust registries that are published on cs.config. A thread reads the topic
 * from its beginning, so a daemon with an old registry file reaches the newest version after every
 * start and needs no writable folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "service/options.h"
#include "trust/reload.h"

/* Opens a reloader as cs_reloader_open() does, and makes cs.config its source. The Kafka settings
 * come from 'options', which must outlive the reloader. cs_reloader_close() stops the thread.
 *
 * This function waits for Kafka only if the registry file does not list the service's key. Call
 * cs_reloader_sync() before handling the first event. */
enum cs_rc cs_registry_feed_open(const struct cs_options *options,
                                 const struct cs_reloader_options *files, struct cs_reloader **out,
                                 struct cs_err *err) CS_MUST_CHECK;
