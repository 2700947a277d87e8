/* After a database restore, copies missing revisions from cs.config into MariaDB.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/err.h"

struct gateway;

/* Ensures that config_revisions has every revision and trust registry on cs.config, and that the
 * outbox holds no change that is already there. After the first success it returns CS_OK
 * immediately. Returns CS_RETRY while MariaDB or Kafka is unavailable. Any thread may call it,
 * and it can take seconds. */
enum cs_rc config_restore(struct gateway *g, struct cs_err *err) CS_MUST_CHECK;
